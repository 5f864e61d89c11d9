using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Attributes (key, labels, selectable fields) of all objects below a prefix. The first request with a selector starts
/// building them; until they are ready, selectors read the objects themselves. Afterwards the watch cache keeps them up
/// to date.
/// </summary>
internal sealed class SelectorIndex(ServedKind kind, ObjectStorage storage)
{
    private readonly Lock _lock = new();
    private readonly AttributesReader _reader = new(kind.Description);
    private readonly int? _nodeField = WatchScope.NodeFieldOf(kind.Description);
    private Dictionary<string, IndexSnapshot> _byNode = [];
    private volatile IndexSnapshot? _snapshot;
    private List<StoreEvent>? _pending;
    private Task _building = Task.CompletedTask;

    public ServedKind Kind => kind;

    /// <summary>Null until the index is built.</summary>
    public IndexSnapshot? Snapshot => _snapshot;

    /// <summary>"/registry/pods/".</summary>
    public string Prefix { get; } = ObjectKeys.PrefixOf(kind.Description);

    /// <summary>A snapshot with at least the objects of a scope; null until the index is built.</summary>
    public IndexSnapshot? SnapshotOf(WatchScope scope)
    {
        lock (_lock)
        {
            return scope.IsNode && _snapshot is { } all ? OfNode(scope.Value).At(all.Revision) : _snapshot;
        }
    }

    /// <summary>The node of an event's object before and after it; null if that cannot be told.</summary>
    public Tuple<string, string>? NodesOf(StoreEvent storeEvent)
    {
        if (storeEvent.Nodes is not null || storeEvent.IsEncrypted || storeEvent.WasEncrypted
            || storeEvent.LacksPrevious)
        {
            return storeEvent.Nodes;
        }

        ReadAttributes(storeEvent);
        SelectorAttributes? before = storeEvent.PreviousAttributes ?? storeEvent.Attributes;
        return storeEvent.Nodes = before is { IsUnreadable: false }
            ? new(NodeOf(before), NodeOf(storeEvent.IsDelete ? before : storeEvent.Attributes!))
            : null;
    }

    /// <summary>Starts building the index, unless that was done. It may end without a snapshot.</summary>
    public Task BuildOnceAsync(CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (_snapshot is null && _building.IsCompleted)
            {
                _pending = [];
                _building = BuildAsync(cancellation);
            }

            return _building;
        }
    }

    /// <summary>Reads the attributes of an event's object before and after the change.</summary>
    public void ReadAttributes(StoreEvent storeEvent)
    {
        lock (_lock)
        {
            storeEvent.ReadAttributes(kind, _reader);
        }
    }

    /// <summary>Applies new events, in order.</summary>
    public void Apply(List<StoreEvent> events)
    {
        lock (_lock)
        {
            _pending?.AddRange(events);
            if (_snapshot is { } snapshot)
            {
                _snapshot = Advance(snapshot, events);
            }
        }
    }

    /// <summary>Drops the index, because events were missed.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _snapshot = null;
            _pending = null;
        }
    }

    /// <summary>
    /// Null if an object cannot be decrypted. Then the index is dropped: requests with selectors read the objects and
    /// report the error, and other requests are not affected.
    /// </summary>
    private IndexSnapshot? Advance(IndexSnapshot snapshot, IEnumerable<StoreEvent> events)
    {
        try
        {
            return ApplyAll(snapshot, events);
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    private IndexSnapshot ApplyAll(IndexSnapshot snapshot, IEnumerable<StoreEvent> events)
    {
        // Several events may have the same revision.
        Revision known = snapshot.Revision;
        foreach (StoreEvent storeEvent in events.Where(storeEvent => storeEvent.Revision > known))
        {
            storeEvent.ReadAttributes(kind, _reader);
            if (_nodeField is not null)
            {
                ApplyToNodes(snapshot.Find(storeEvent.KeyText), storeEvent);
            }

            snapshot = storeEvent.Attributes is { } attributes
                ? snapshot.With(attributes, storeEvent.Revision)
                : snapshot.Without(storeEvent.KeyText, storeEvent.Revision);
        }

        return snapshot;
    }

    private void ApplyToNodes(SelectorAttributes? before, StoreEvent storeEvent)
    {
        if (before is not null && (storeEvent.Attributes is not { } now || NodeOf(now) != NodeOf(before))
            && _byNode.Remove(NodeOf(before), out IndexSnapshot? former)
            && former.Without(before.Key, storeEvent.Revision) is { Count: > 0 } rest)
        {
            _byNode[NodeOf(before)] = rest;
        }

        if (storeEvent.Attributes is { } after)
        {
            _byNode[NodeOf(after)] = OfNode(NodeOf(after)).With(after, storeEvent.Revision);
        }
    }

    private string NodeOf(SelectorAttributes attributes) => attributes.Fields[_nodeField!.Value];

    private IndexSnapshot OfNode(string node) => _byNode.GetValueOrDefault(node) ?? IndexSnapshot.Empty;

    private async Task BuildAsync(CancellationToken cancellation)
    {
        // The caller holds the lock, so continue outside it.
        await Task.Yield();
        try
        {
            await ReadAllAsync(cancellation);
        }
        finally
        {
            EndBuild();
        }

        // Inside the handler, a trimmed program would never release the lock (dotnet/runtime issue 131088).
        void EndBuild()
        {
            lock (_lock)
            {
                _pending = null;
            }
        }
    }

    private async Task ReadAllAsync(CancellationToken cancellation)
    {
        var reader = new AttributesReader(kind.Description);
        List<SelectorAttributes> entries = [];
        var pages = new ObjectPages(storage, Prefix) { Cancellation = cancellation };
        while (pages.HasMore)
        {
            ApiResult<RangeReply> page = await pages.ReadNextAsync();
            if (!page.IsOK)
            {
                // The next request with a selector tries again.
                return;
            }

            using RangeReply found = page.Value;
            foreach (StoredValue stored in found.Values)
            {
                string key = System.Text.Encoding.UTF8.GetString(stored.Key.Span);
                entries.Add(reader.Read(key, new StoredObject(kind, stored.Value, stored.ModRevision)));
            }
        }

        entries.Sort(static (left, right) => string.CompareOrdinal(left.Key, right.Key));
        lock (_lock)
        {
            if (_pending is { } pending)
            {
                _byNode = _nodeField is null ? [] : entries.GroupBy(NodeOf)
                    .ToDictionary(static node => node.Key, node => IndexSnapshot.Of(pages.Revision, node));
                _snapshot = Advance(IndexSnapshot.Of(pages.Revision, entries), pending);
            }
        }
    }
}
