using Keelson.Base;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Client.Caches;

/// <summary>The caches of a process: one for each kind and selection, however many read it.</summary>
public sealed class SharedInformers(ApiClient client, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<InformerKey, StartedInformer> _informers = [];
    private readonly CancellationTokenSource _stop = new();

    /// <summary>
    /// Detects mutations of cached objects, which are shared: the next read of the cache then fails, and names the
    /// culprit. It doubles the memory of the caches.
    /// </summary>
    public bool DetectsChanges { get; init; } = BuildKind.IsDebug();

    /// <summary>
    /// Caches objects without their managedFields, which are often half of them. An update of such an object leaves the
    /// stored ones in place.
    /// </summary>
    public bool DropsManagedFields { get; init; }

    /// <summary>Lets cached objects share their equal parts; null if they do not.</summary>
    internal SharedValues? SharedValues { get; init; }

    private SharedInformers? Parent { get; init; }

    /// <summary>The informer of all objects of a kind; the same for everybody.</summary>
    public SharedInformer<T> For<T>()
        where T : KubernetesObject, IDescribedKind => For<T>("", new ListOptions());

    /// <summary>The informer of some objects of a kind; the same for everybody with the same selection.</summary>
    /// <param name="space">Empty for all namespaces.</param>
    /// <param name="selection">Label and field selectors; the rest is not used.</param>
    public SharedInformer<T> For<T>(string space, ListOptions selection)
        where T : KubernetesObject, IDescribedKind =>
        For<T>(new InformerKey(T.Definition, space, selection.LabelSelector, selection.FieldSelector));

    /// <summary>
    /// The informer of the metadata of all objects of a kind; the same for everybody. The kind may be one that
    /// <see cref="ApiClient.DiscoverAsync"/> found.
    /// </summary>
    public SharedInformer<PartialObjectMetadata> ForMetadata(KindDescription kind) =>
        For<PartialObjectMetadata>(new InformerKey(PartialObjectMetadata.Describe(kind), "", "", ""));

    /// <summary>
    /// Ends the informer of <see cref="ForMetadata"/>, for a kind that the server no longer has. Its lister stays as it
    /// is; whoever asks for the kind again gets a new informer.
    /// </summary>
    public async Task EndMetadataAsync(KindDescription kind)
    {
        var key = new InformerKey(PartialObjectMetadata.Describe(kind), "", "", "");
        StartedInformer? ended;
        lock (_lock)
        {
            _informers.Remove(key, out ended);
        }

        if (ended is not null)
        {
            await ended.Stop.CancelAsync();
            await EndAsync(ended);
        }
    }

    /// <summary>Starts the informers that are not running yet; may be called again.</summary>
    public void Start()
    {
        foreach (StartedInformer entry in List())
        {
            entry.Informer.Start();
        }
    }

    /// <summary>
    /// Waits until all caches have synced, and the handlers have received their objects. A cache that was not started
    /// never syncs.
    /// </summary>
    public Task WaitForSyncAsync(CancellationToken cancellation) => WaitForSyncAsync(List(), cancellation);

    /// <summary>
    /// Waits only for the caches of built-in kinds: whatever serves an added kind may be broken for a long time.
    /// </summary>
    public Task WaitForBuiltInAsync(CancellationToken cancellation) =>
        WaitForSyncAsync(List().Where(static entry => entry.IsBuiltIn), cancellation);

    /// <summary>
    /// Informers for one term of a leader. They share the caches of whole kinds with these, but sync only when a cache
    /// shows all that earlier leaders wrote. Their handlers and their other caches end with them.
    /// </summary>
    internal SharedInformers CreateScope() => new(client, time, logger)
    {
        Parent = this,
        DetectsChanges = DetectsChanges,
        DropsManagedFields = DropsManagedFields,
        SharedValues = SharedValues,
    };

    /// <summary>Visits the informer that has all objects of a kind whole, in any version. False if none has.</summary>
    internal bool TryVisitWhole(KindDescription kind, IInformerVisitor visitor)
    {
        if ((Parent ?? this).FindWhole(kind) is not ({ } key, { } entry))
        {
            return false;
        }

        GetOrAdd(key, entry.Informer.CreateView).Accept(visitor, key.Kind);
        return true;
    }

    private KeyValuePair<InformerKey, StartedInformer> FindWhole(KindDescription kind)
    {
        lock (_lock)
        {
            return _informers.FirstOrDefault(
                pair => pair.Key.IsWhole && pair.Key.Kind.Group == kind.Group && pair.Key.Kind.Plural == kind.Plural);
        }
    }

    private async Task WaitForSyncAsync(IEnumerable<StartedInformer> entries, CancellationToken cancellation)
    {
        foreach (StartedInformer entry in entries)
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, entry.Ended);
            try
            {
                await entry.Informer.WaitForSyncAsync(linked.Token);
            }
            catch (OperationCanceledException) when (IsEndedAlone(entry) && !cancellation.IsCancellationRequested)
            {
                // This informer's kind is gone; keep waiting for the other informers.
            }
        }
    }

    /// <summary>Ends all informers, and waits for handlers that are still busy.</summary>
    public ValueTask DisposeAsync()
    {
        _stop.Cancel();
        return EndAllAsync();
    }

    private static async Task EndAsync(StartedInformer entry)
    {
        await entry.Informer.WaitForEndAsync();
        entry.Stop.Dispose();
    }

    private async ValueTask EndAllAsync()
    {
        foreach (StartedInformer entry in List())
        {
            await EndAsync(entry);
        }

        _stop.Dispose();
    }

    private bool IsEndedAlone(StartedInformer entry) =>
        entry.Ended.IsCancellationRequested && !_stop.IsCancellationRequested;

    private SharedInformer<T> For<T>(InformerKey key)
        where T : KubernetesObject => (SharedInformer<T>)GetOrAdd(key, services => Parent is not null && key.IsWhole
            ? ((IInformer)Parent.For<T>(key)).CreateView(services)
            : new SharedInformer<T>(key.ToRequest(new CacheDecoding(DropsManagedFields, SharedValues)), services));

    private IInformer GetOrAdd(InformerKey key, Func<InformerServices, IInformer> create)
    {
        lock (_lock)
        {
            if (!_informers.TryGetValue(key, out StartedInformer? entry))
            {
                var stop = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
                var services =
                    new InformerServices(client.Connection, time.Steady(), logger, DetectsChanges, stop.Token);
                entry = new StartedInformer(create(services), stop, stop.Token)
                {
                    IsBuiltIn =
                        Scheme.Kinds.Any(kind => kind.Group == key.Kind.Group && kind.Plural == key.Kind.Plural),
                };
                _informers.Add(key, entry);
            }

            return entry.Informer;
        }
    }

    private StartedInformer[] List()
    {
        lock (_lock)
        {
            return [.. _informers.Values];
        }
    }

    /// <param name="Informer">The informer of one kind.</param>
    /// <param name="Stop">Stops only this informer.</param>
    /// <param name="Ended">The token of <c>Stop</c>, which stays usable after the source is disposed.</param>
    private sealed record StartedInformer(IInformer Informer, CancellationTokenSource Stop, CancellationToken Ended)
    {
        public required bool IsBuiltIn { get; init; }
    }

    private sealed record InformerKey(KindDescription Kind, string Namespace, string Labels, string Fields)
    {
        public bool IsWhole => !Kind.IsMetadataOnly && (Namespace, Labels, Fields) is ("", "", "");

        /// <summary>Compared by names, because each discovery creates new descriptions of its kinds.</summary>
        public bool Equals(InformerKey? other) => other is not null && Names == other.Names;

        public override int GetHashCode() => Names.GetHashCode();

        private (string, string, bool, string, string, string) Names =>
            (Kind.ApiVersion, Kind.Plural, Kind.IsMetadataOnly, Namespace, Labels, Fields);

        public ListRequest ToRequest(CacheDecoding decoding) => new(Kind)
        {
            Decoding = decoding,
            Namespace = Namespace,
            Options = new ListOptions { LabelSelector = Labels, FieldSelector = Fields },
        };
    }
}
