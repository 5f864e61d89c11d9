using System.Text;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Follows the store with a single watch for all clients. Keeps the latest events for watches, and attributes for label
/// and field selectors, but no objects.
/// </summary>
/// <remarks>
/// It watches all keys, not only objects. So it sees every revision, and a reader that needs a certain revision can
/// wait for it without asking the store.
/// </remarks>
internal sealed class Cacher : IAsyncDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly ObjectStorage _storage;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _applyLock = new();
    private readonly EventWindow _window;
    private readonly RevisionWaiters _waiters;
    private readonly LateObjects _late;
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Copy-on-write. A FrozenDictionary would take milliseconds to build for each new kind.</summary>
    private volatile Dictionary<string, KindCache> _caches;
    private CacheListeners _listeners = new();
    private Task _running = Task.CompletedTask;
    private long _reached;
    private long _writtenBytes;
    private long? _lastWarning;

    /// <param name="windowBytesMax">
    /// Memory for events. Watches read older ones from the store's revision history.
    /// </param>
    public Cacher(
        ObjectStorage storage, IEnumerable<ServedKind> kinds, long windowBytesMax, TimeProvider time, ILogger logger)
    {
        _storage = storage;
        _time = time;
        _waiters = new RevisionWaiters(time);
        _logger = logger;
        _late =
            new LateObjects(storage, _applyLock, (cache, storeEvent) => _listeners.Apply(cache.Kind, storeEvent), time);
        _window = new EventWindow(windowBytesMax, () => _caches!.Values.Select(static cache => cache.Log));
        _caches = kinds.GroupBy(kind => ObjectKeys.PrefixOf(kind.Description)).ToDictionary(
            group => group.Key,
            group => new KindCache(group.First(), storage, _window, default));
    }

    public WatchDeadlines Deadlines { get; } = new();

    /// <summary>Null if no change log is kept.</summary>
    public ChangeLedger? Ledger { get; init; }

    public FrameCache Frames { get; } = new();

    public WatchOverrides Overrides { get; private set; } = new();

    /// <summary>Every event up to this revision is in the logs.</summary>
    public Revision Reached => new(Volatile.Read(ref _reached));

    /// <summary>Keys and values of all events so far: the growth of the store's revision history.</summary>
    public long WrittenBytes => Volatile.Read(ref _writtenBytes);

    /// <summary>Cancelled when the watch cache stops.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>In milliseconds, for the deadlines of watchers.</summary>
    public long Now => (long)_time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>
    /// The events of a kind. A kind that is new to the watch cache gets a log that begins at the present revision.
    /// </summary>
    public KindCache CacheOf(ServedKind kind)
    {
        string prefix = ObjectKeys.PrefixOf(kind.Description);
        return _caches.TryGetValue(prefix, out KindCache? cache) ? cache : AddCache(kind, prefix);
    }

    /// <summary>
    /// Drops the caches of kinds that are not in the set, and wakes watches so that they check whether their kind is
    /// still served.
    /// </summary>
    public void Keep(ServedKinds kinds)
    {
        WakeAll();
        lock (_applyLock)
        {
            ILookup<string, ServedKind> served =
                kinds.All.ToLookup(static kind => ObjectKeys.PrefixOf(kind.Description));
            _caches = _caches.Where(pair => served.Contains(pair.Key)).ToDictionary();
            foreach ((string prefix, KindCache cache) in _caches.Where(static pair => pair.Value.Kind.IsWithdrawn))
            {
                cache.Kind = served[prefix].First();
            }
        }
    }

    /// <summary>Changes <see cref="Overrides"/>, for running watches too.</summary>
    public void Override(Func<WatchOverrides, WatchOverrides> change)
    {
        lock (_applyLock)
        {
            Overrides = change(Overrides);
        }

        WakeAll();
    }

    /// <param name="listeners">Notified of every event in this order, before all watches.</param>
    public void Start(params ICacheListener[] listeners)
    {
        _listeners = new CacheListeners(listeners);
        var loops = new ServerLoops(_time, _logger, _stopping.Token);
        _running = Task.WhenAll(loops.RunAsync(RunAsync), loops.RunAsync(TickAsync));
    }

    /// <summary>Waits until the watch cache has reached a revision; false after the timeout.</summary>
    public ValueTask<bool> WaitAsync(Revision revision, TimeSpan timeout, CancellationToken cancellation) =>
        Reached >= revision ? new ValueTask<bool>(true) : _waiters.WaitAsync(
            revision, () => Reached, timeout, cancellation);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        await _late.Reading;
        _stopping.Dispose();
    }

    /// <summary>
    /// Watches again after the last event whenever the watch ends: the store may have restarted, or replaced its state.
    /// </summary>
    private async Task RunAsync(CancellationToken cancellation)
    {
        // After a failure, a batch may have been distributed in part: the watch cache must begin anew.
        Volatile.Write(ref _reached, 0);
        while (true)
        {
            await FollowAsync(cancellation);
            await Task.Delay(RetryDelays.UntilReady, _time, cancellation);
        }
    }

    private async Task FollowAsync(CancellationToken cancellation)
    {
        if (_reached == 0 && !await BeginAsync(cancellation))
        {
            return;
        }

        bool isEstablished = false;
        await foreach (WatchReply batch in _storage.WatchAsync(default, Reached, null, cancellation))
        {
            if (batch.End is { } end)
            {
                // A remote store also ends the watch because this watch cache is stopping.
                cancellation.ThrowIfCancellationRequested();
                WarnOfInterruption(end.ToString());
                // Events were compacted before the watch cache read them: it must begin anew.
                Volatile.Write(ref _reached, end == EtcdErrors.Compacted ? 0 : _reached);
                return;
            }

            // The first response only confirms the watch. It has the store's present revision, but earlier events
            // follow it.
            if (isEstablished)
            {
                ApplyBatch(batch);
            }

            isEstablished = true;
        }
    }

    /// <summary>While the store is down or has no leader, the watch ends ten times a second.</summary>
    private void WarnOfInterruption(string reason)
    {
        if (_lastWarning is not { } last || _time.GetElapsedTime(last) >= RetryDelays.AfterLastingFailure)
        {
            _lastWarning = _time.GetTimestamp();
            _logger.WatchCacheInterrupted(reason);
        }
    }

    /// <summary>Reads the state of the store from which the watch goes on.</summary>
    private async ValueTask<bool> BeginAsync(CancellationToken cancellation)
    {
        _late.Clear();
        UnreadableObjects.Forget(_logger, key: null);
        if (await _storage.ReadRevisionAsync(cancellation) is not { IsOK: true, Value: var now }
            || !await _listeners.BeginAsync(now.Revision, cancellation))
        {
            return false;
        }

        lock (_applyLock)
        {
            foreach (KindCache cache in _caches.Values)
            {
                cache.Reset(now.Revision);
            }

            Ledger?.Begin(now.Revision);
            Publish(now.Revision);
        }

        // Watches read the events they missed from the store's revision history, or end if it is compacted.
        WakeAll();
        return true;
    }

    private void WakeAll()
    {
        foreach (KindCache cache in _caches.Values)
        {
            cache.Log.WakeAll(_time);
        }
    }

    private KindCache AddCache(ServedKind kind, string prefix)
    {
        // No batch is being distributed now, so the log will get every event after the watch cache's revision.
        lock (_applyLock)
        {
            if (_caches.TryGetValue(prefix, out KindCache? cache))
            {
                return cache;
            }

            cache = new KindCache(kind, _storage, _window, Reached);
            if (!kind.IsWithdrawn)
            {
                _caches = new(_caches) { [prefix] = cache };
            }

            return cache;
        }
    }

    private void ApplyBatch(WatchReply batch)
    {
        lock (_applyLock)
        {
            Distribute(batch);
        }
    }

    private void Distribute(WatchReply batch)
    {
        Dictionary<KindCache, List<StoreEvent>> byCache = [];
        foreach (WatchEvent change in batch.Events)
        {
            _writtenBytes += change.Current.Key.Length + change.Current.Value.Length;
            if (ChangeKey.IsOfChangeLog(change.Current.Key.Span))
            {
                continue;
            }

            string key = Encoding.UTF8.GetString(change.Current.Key.Span);
            UnreadableObjects.Forget(_logger, key);
            if (FindCache(key) is { } cache)
            {
                StoreEvent storeEvent =
                    batch.Events.Count > 1 ? StoreEvent.CopyOf(change, cache.Log, key) : new(change, key);
                storeEvent = storeEvent.DecryptNow(_storage.Transformer);
                _late.Take(cache, storeEvent, _stopping.Token);
                cache.Log.Add(storeEvent);
                _window.Add(storeEvent.Bytes);
                if (!byCache.TryGetValue(cache, out List<StoreEvent>? events))
                {
                    byCache.Add(cache, events = []);
                }

                events.Add(storeEvent);
            }
            else
            {
                _listeners.ApplyOther(key, change);
            }
        }

        foreach ((KindCache cache, List<StoreEvent> events) in byCache)
        {
            cache.Index.Apply(events);
        }

        Publish(batch.Events.Count == 0 ? batch.Header.Revision : batch.Events[^1].Current.ModRevision);
        Ledger?.Take(batch.Events, Reached);
        foreach (KindCache cache in byCache.Keys)
        {
            cache.Log.WakeConcerned(_time);
        }
    }

    private void Publish(Revision revision)
    {
        Volatile.Write(ref _reached, Math.Max(_reached, revision.Value));
        _waiters.Release(Reached);
    }

    /// <summary>A prefix has two or three segments: "/registry/pods/", "/registry/services/specs/".</summary>
    private KindCache? FindCache(string key)
    {
        int root = key.IndexOf('/', 1);
        int end = root < 0 ? -1 : key.IndexOf('/', root + 1);
        while (end > 0)
        {
            if (_caches.GetAlternateLookup<ReadOnlySpan<char>>()
                .TryGetValue(key.AsSpan(0, end + 1), out KindCache? cache))
            {
                return cache;
            }

            end = key.IndexOf('/', end + 1);
        }

        return null;
    }

    /// <summary>One timer for the deadlines of all watchers.</summary>
    private async Task TickAsync(CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(Tick, _time);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            Deadlines.WakeDue(Now);
            _window.Age(Now, Reached);
        }
    }
}
