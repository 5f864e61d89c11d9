using Keelson.Client.Caches;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Namespaces;

/// <summary>Empties deleted namespaces by <see cref="NamespacePlan"/>.</summary>
internal sealed class NamespaceController : IController, IKindVisitor
{
    private readonly Watches _watches;
    private readonly ILister<Namespace> _namespaces;
    private readonly KindCaches _caches = new();

    public NamespaceController(Watches watches)
    {
        _watches = watches;
        SharedInformer<Namespace> namespaces = watches.Read<Namespace>();
        namespaces.AddHandler(new NamespaceChanges(watches));
        _namespaces = namespaces.Lister;
        // The plan reads more of pods than their metadata.
        watches.Read<Pod>();
        DeletableKinds.Follow(watches, this);
    }

    public void Visit<T>(SharedInformer<T> informer, IWatchedCache cache)
        where T : KubernetesObject
    {
        if (cache.Kind.IsNamespaced)
        {
            _watches.Follow(informer, TerminatingKeysOf);
            _caches.Add(cache);
        }
    }

    public void Remove(IWatchedCache cache) => _caches.Remove(cache);

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        if (_namespaces.Find("", key.Name) is not { Metadata.DeletionTimestamp: not null } ns)
        {
            return Plan.Nothing;
        }

        KubernetesObject[] contents = [.. _caches.All.Where(IsServed).SelectMany(cache => cache.List(key.Name))];
        Plan plan = NamespacePlan.Of(ns, contents, [.. _watches.Kinds.All.Where(IsInNamespaces)], now);
        return plan with { Size = contents.Length };
    }

    private static bool IsInNamespaces(KindDescription kind) => kind.IsNamespaced && DeletableKinds.Contains(kind);

    /// <summary>Unlike upstream, a namespace does not wait for an aggregated API that is down.</summary>
    private bool IsServed(IWatchedCache cache) => !_watches.Kinds.IsStale(cache.Kind);

    private IEnumerable<ObjectKey> TerminatingKeysOf(KubernetesObject value) =>
        _namespaces.Find("", value.Metadata.Namespace) is { Metadata.DeletionTimestamp: not null }
            ? [new ObjectKey("", value.Metadata.Namespace)]
            : [];

    /// <summary>
    /// A webhook may refuse in other words each time. Writing them down must not bring the next attempt at once.
    /// </summary>
    private sealed class NamespaceChanges(Watches watches) : IObjectHandler<Namespace>
    {
        public void Added(Namespace value) => watches.Add(ObjectKey.Of(value));

        public void Updated(Namespace before, Namespace after)
        {
            if (NamespaceConditions.FailureOf(before) is not { } old
                || NamespaceConditions.FailureOf(after) is not { } next || old == next)
            {
                Added(after);
            }
        }

        public void Deleted(Namespace last) => Added(last);
    }
}
