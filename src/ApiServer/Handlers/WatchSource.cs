using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Provides the events of one watch in order and without gaps: from the watch cache's log, or from the store's revision
/// history if the watch is behind the log.
/// </summary>
internal sealed class WatchSource(
    ObjectStorage storage, Cacher cacher, ServedKind kind, ApiCall call, SelectionPredicate selection)
{
    private readonly List<StoreEvent> _events = [];

    /// <summary>
    /// Set if the shared events do not have this watch's version, or not the fields that it selects by.
    /// </summary>
    private readonly AttributesReader? _ownReader =
        selection.HasCustomFields || call.Converts(kind) ? new(kind.Description, selection) : null;

    public Cacher Cacher => cacher;

    public TimeProvider Time => storage.Time;

    public ServedKind Kind => kind;

    public KindCache Cache { get; } = cacher.CacheOf(kind);

    public string Prefix { get; } = ObjectKeys.PrefixOf(kind.Description, call.Info.Namespace);

    public WatchScope Scope { get; } = WatchScope.Of(kind.Description, call.Info.Namespace, selection) with
    {
        View = selection.IsEmpty && call.Info.Namespace.Length == 0 ? call.Serializer.SharedView : null,
    };

    /// <summary>The events of the last read.</summary>
    public IReadOnlyList<StoreEvent> Events => _events;

    /// <summary>The last read found nothing in the log.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>All events up to this revision were read.</summary>
    public Revision Position { get; set; }

    /// <summary>Reads all existing objects in pages; afterwards the watch continues at the pages' revision.</summary>
    public ValueTask<IObjectSource> OpenExistingAsync() =>
        new ListHandler(storage, cacher).OpenAsync(call, kind, new ListParameters(selection));

    /// <summary>Leaves out all writes that are complete, which the watch cache may not have seen yet.</summary>
    public async ValueTask<StatusError?> BeginNowAsync()
    {
        ApiResult<CurrentRevision> now = await storage.ReadRevisionAsync(call.Cancellation);
        if (now.IsOK)
        {
            Position = now.Value.Revision;
        }

        return now.Error;
    }

    /// <summary>Reads the next events. Returns an error if the watch cannot continue.</summary>
    public async ValueTask<StatusError?> ReadAsync()
    {
        _events.Clear();
        // The watch cache's revision is read first: the log has at least all events up to it.
        Revision reached = cacher.Reached;
        Revision? position = Cache.Log.Collect(Scope, Position, reached, _events);
        Position = position ?? Position;
        if (position is null && await ReadHistoryAsync() is { } error)
        {
            return error;
        }

        IsIdle = position is not null && _events.Count == 0;
        return FindCompacted() ?? await DecryptEventsAsync() ?? (_ownReader is null ? null : await CopyEventsAsync());
    }

    /// <summary>Makes sure that an event has the attributes that the selectors need.</summary>
    public void ReadAttributes(StoreEvent storeEvent)
    {
        if (_ownReader is null)
        {
            Cache.Index.ReadAttributes(storeEvent);
            return;
        }

        storeEvent.ReadAttributes(kind, _ownReader);
    }

    /// <summary>
    /// A deletion reports the object before it, and a selector needs that to tell whether the object came, stayed or
    /// left. Without it the client has to list again.
    /// </summary>
    private StatusError? FindCompacted()
    {
        foreach (StoreEvent storeEvent in _events)
        {
            if (storeEvent.LacksPrevious && (storeEvent.IsDelete || !selection.IsEmpty)
                && storeEvent.KeyText.StartsWith(Prefix, StringComparison.Ordinal))
            {
                return StatusErrors.Expired($"too old resource version: {storeEvent.Revision.Value}");
            }
        }

        return null;
    }

    /// <summary>The watch cache never waits for a decryption key, so the watches that need one wait here.</summary>
    private async ValueTask<StatusError?> DecryptEventsAsync()
    {
        for (int index = 0; index < _events.Count; index++)
        {
            StoreEvent storeEvent = _events[index];
            if ((storeEvent.IsEncrypted || storeEvent.WasEncrypted)
                && storeEvent.KeyText.StartsWith(Prefix, StringComparison.Ordinal))
            {
                ApiResult<StoreEvent> plain =
                    await storeEvent.DecryptAsync(storage.Transformer!, !selection.IsEmpty, call.Cancellation);
                if (!plain.IsOK)
                {
                    return plain.Error;
                }

                _events[index] = plain.Value;
            }
        }

        return null;
    }

    /// <summary>Replaces the shared events by this watch's own, in its version.</summary>
    private async ValueTask<StatusError?> CopyEventsAsync()
    {
        WatchEvent[] changes =
        [
            .. from storeEvent in _events
               where storeEvent.KeyText.StartsWith(Prefix, StringComparison.Ordinal)
               select storeEvent.IsDelete || !selection.IsEmpty ? storeEvent.Change : storeEvent.Change with
               {
                   Previous = null,
               },
        ];
        StoredValue[] values =
        [
            .. changes.SelectMany(static change => new[] { change.IsDelete ? null : change.Current, change.Previous })
                .OfType<StoredValue>(),
        ];
        ApiResult<RangeReply> own =
            await call.ConvertAsync(kind, new RangeReply(default, values, false, values.Length));
        if (!own.IsOK)
        {
            return own.Error;
        }

        Queue<StoredValue> converted = new(own.Value.Values);
        _events.Clear();
        _events.AddRange(changes.Select(change => new StoreEvent(new WatchEvent(
            change.IsDelete,
            change.IsDelete ? change.Current : converted.Dequeue(),
            change.Previous is null ? null : converted.Dequeue()))));
        return null;
    }

    /// <summary>
    /// Reads a piece of the store's revision history, or finds that nothing happened until the log begins.
    /// </summary>
    private async ValueTask<StatusError?> ReadHistoryAsync()
    {
        if (Cache.Backfill.ReachBack(Position, cacher.Stopping) is { } filling)
        {
            await filling.WaitAsync(call.Cancellation);
            return null;
        }

        var request = new CatchUpRequest(Scope, Position);
        if (await Cache.CatchUp.ReadAsync(request, call.Cancellation, cacher.Stopping) is { } error)
        {
            return error;
        }

        _events.AddRange(request.Events);
        Position = request.Position;
        return null;
    }
}
