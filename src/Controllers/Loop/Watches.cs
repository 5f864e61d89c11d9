using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Client.Queues;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Loop;

/// <summary>The caches that a controller reads, and whose changes put keys into its queue.</summary>
/// <param name="kinds">All that the server has.</param>
internal sealed class Watches(SharedInformers informers, Workqueue<ObjectKey> queue, KnownKinds kinds)
{
    private readonly ConcurrentDictionary<(string Group, string Plural), IWatchedCache> _caches = [];
    private readonly ConcurrentQueue<IInformer> _required = [];

    /// <summary>All that the server has.</summary>
    public KnownKinds Kinds => kinds;

    /// <summary>A change to an object queues that object's own key.</summary>
    public ILister<T> Follow<T>()
        where T : KubernetesObject, IDescribedKind => Follow<T>(static value => [ObjectKey.Of(value)]);

    /// <param name="keysOf">
    /// The keys that an object concerns. Those of its states before and after a change count.
    /// </param>
    public ILister<T> Follow<T>(Func<T, IEnumerable<ObjectKey>> keysOf)
        where T : KubernetesObject, IDescribedKind
    {
        SharedInformer<T> informer = Read<T>();
        Follow(informer, keysOf);
        return informer.Lister;
    }

    /// <summary>Follows a kind, but a key is queued a while after the first of its changes.</summary>
    public void FollowInBatches<T>(Func<T, IEnumerable<ObjectKey>> keysOf, Func<TimeSpan>? period)
        where T : KubernetesObject, IDescribedKind =>
        Read<T>().AddHandler(new KeyHandler<T>(keysOf, queue) { BatchPeriod = period });

    /// <summary>Like <c>Follow</c>, for objects of one name, in all namespaces. Others are not cached.</summary>
    public ILister<T> FollowNamed<T>(string name, Func<T, IEnumerable<ObjectKey>> keysOf)
        where T : KubernetesObject, IDescribedKind => FollowSelected("", $"metadata.name={name}", keysOf);

    /// <summary>Follows a kind for a field selector in one namespace, or in all if that is empty.</summary>
    public ILister<T> FollowSelected<T>(string ns, string fields, Func<T, IEnumerable<ObjectKey>> keysOf)
        where T : KubernetesObject, IDescribedKind
    {
        SharedInformer<T> informer = Require(informers.For<T>(ns, new ListOptions { FieldSelector = fields }));
        Follow(informer, keysOf);
        return informer.Lister;
    }

    /// <inheritdoc cref="Follow{T}(Func{T, IEnumerable{ObjectKey}})"/>
    public void Follow<T>(SharedInformer<T> informer, Func<T, IEnumerable<ObjectKey>> keysOf)
        where T : KubernetesObject => informer.AddHandler(new KeyHandler<T>(keysOf, queue));

    /// <summary>Objects that belong to others.</summary>
    /// <param name="selectorOf">Which objects an owner may adopt; null if it never does.</param>
    public Children<TOwner, TChild> FollowChildren<TOwner, TChild>(
        ILister<TOwner> owners, Func<TOwner, LabelSelector?>? selectorOf)
        where TOwner : KubernetesObject, IDescribedKind
        where TChild : KubernetesObject, IDescribedKind
    {
        ReadByController<TChild>();
        LabelIndex<TChild>? labelled = selectorOf is null ? null : new(Read<TChild>());
        var children = new Children<TOwner, TChild>(owners, Read<TChild>(), queue)
        {
            Adoption = selectorOf is null ? null : (
                FollowSelectors(selectorOf, ObjectKey.Of),
                owner => labelled!.Select(owner.Metadata.Namespace, selectorOf(owner))),
        };
        Read<TChild>().AddHandler(children);
        return children;
    }

    /// <summary>Indexes the selectors of a kind. An object's key is queued when it can be found there.</summary>
    public SelectorCache<T> FollowSelectors<T>(Func<T, LabelSelector?> selectorOf, Func<T, ObjectKey> keyOf)
        where T : KubernetesObject, IDescribedKind
    {
        var selectors = new SelectorCache<T>(selectorOf, value => queue.Add(keyOf(value)));
        Read<T>().AddHandler(selectors);
        return selectors;
    }

    /// <summary>Like <c>Follow</c>, but ignores the updates that leave some fields as they are.</summary>
    public ILister<T> FollowFields<T>(Func<T, IEnumerable<object?>> fieldsOf, Func<IEnumerable<ObjectKey>> keys)
        where T : KubernetesObject, IDescribedKind
    {
        SharedInformer<T> informer = Read<T>();
        informer.AddHandler(new FieldHandler<T>(fieldsOf, _ => keys().ToList().ForEach(queue.Add)));
        return informer.Lister;
    }

    /// <summary>A cache whose changes queue no key.</summary>
    public SharedInformer<T> Read<T>()
        where T : KubernetesObject, IDescribedKind => Require(informers.For<T>());

    /// <summary>An informer with nothing but the metadata of objects, for any kind.</summary>
    public SharedInformer<PartialObjectMetadata> ReadMetadata(KindDescription kind)
    {
        SharedInformer<PartialObjectMetadata> informer = informers.ForMetadata(kind);
        _caches[KeyOf(kind)] = new WatchedCache<PartialObjectMetadata>(kind, informer);
        return informer;
    }

    /// <summary>For a kind that the server no longer has: its cache gets no more events.</summary>
    public void Forget(KindDescription kind) => _caches.TryRemove(KeyOf(kind), out _);

    /// <summary>Like <c>Read</c>, with <see cref="ControllerIndex"/>.</summary>
    public ILister<T> ReadByController<T>()
        where T : KubernetesObject, IDescribedKind => ReadBy<T>(ControllerIndex.Name, ControllerIndex.ValuesOf);

    /// <summary>Reads a kind, with an index.</summary>
    public ILister<T> ReadBy<T>(string index, Func<T, IEnumerable<string>> valuesOf)
        where T : KubernetesObject, IDescribedKind
    {
        SharedInformer<T> informer = Read<T>();
        informer.AddIndex(index, valuesOf);
        return informer.Lister;
    }

    /// <summary>For controllers that find out in other ways what concerns them.</summary>
    public void Add(ObjectKey key) => queue.Add(key);

    /// <summary>Null if the controller does not read objects of the kind.</summary>
    public IWatchedCache? Find(KindDescription kind) => _caches.GetValueOrDefault(KeyOf(kind));

    /// <summary>
    /// Waits until the controller's caches have synced, except those of <see cref="ReadMetadata"/>: a controller of all
    /// kinds has to work while some cannot be read.
    /// </summary>
    public async Task WaitForSyncAsync(CancellationToken cancellation)
    {
        foreach (IInformer informer in _required)
        {
            await informer.WaitForSyncAsync(cancellation);
        }
    }

    /// <inheritdoc cref="SharedInformers.TryVisitWhole"/>
    public bool TryVisitWhole(KindDescription kind, IInformerVisitor visitor) => informers.TryVisitWhole(kind, visitor);

    /// <summary>Makes an informer one of the controller's caches.</summary>
    public SharedInformer<T> Require<T>(SharedInformer<T> informer, KindDescription kind)
        where T : KubernetesObject
    {
        _caches[KeyOf(kind)] = new WatchedCache<T>(kind, informer);
        _required.Enqueue(informer);
        return informer;
    }

    private SharedInformer<T> Require<T>(SharedInformer<T> informer)
        where T : KubernetesObject, IDescribedKind => Require(informer, T.Definition);

    /// <summary>All versions of a kind are the same objects.</summary>
    private static (string Group, string Plural) KeyOf(KindDescription kind) => (kind.Group, kind.Plural);
}
