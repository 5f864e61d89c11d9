namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The latest events below a key prefix, in order. Only the watch cache adds and removes events; any number of watches
/// read.
/// </summary>
/// <remarks>
/// Invariant: the log has every event after <see cref="CompleteAfter"/> up to the watch cache's revision.
/// </remarks>
internal sealed class EventLog
{
    /// <summary>
    /// A watch that fell behind reads its backlog in pieces of this size, so that it needs little memory.
    /// </summary>
    private const int PieceBytesMax = 64 << 10;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<WatchSignal>> _byKey = [];
    private StoreEvent[] _ring = new StoreEvent[16];
    private WatchSignal[] _watchers = [];
    private long _first;
    private long _next;

    public EventLog(string prefix, Revision completeAfter)
    {
        Prefix = prefix;
        CompleteAfter = completeAfter;
    }

    /// <summary>"/registry/pods/".</summary>
    public string Prefix { get; }

    public Revision CompleteAfter { get; private set; }

    /// <summary>Reads the events after a revision, up to the size of one piece.</summary>
    /// <param name="after">The last revision that the watch has.</param>
    /// <param name="reached">The watch cache's revision, read before the call.</param>
    /// <param name="into">Receives the events.</param>
    /// <returns>The revision that the watch has then; null if events after its revision were already dropped.</returns>
    public Revision? Collect(Revision after, Revision reached, List<StoreEvent> into)
    {
        lock (_lock)
        {
            if (after < CompleteAfter)
            {
                return null;
            }

            int bytes = 0;
            Revision last = after;
            for (long index = FindAfter(after); index < _next; index++)
            {
                StoreEvent storeEvent = At(index);
                // The watch cache may still be adding events of this revision.
                if (storeEvent.Revision > reached)
                {
                    break;
                }

                // A watch resumes after a revision, so a piece never ends between two events of the same revision.
                if (bytes >= PieceBytesMax && storeEvent.Revision > last)
                {
                    return last;
                }

                into.Add(storeEvent);
                bytes += storeEvent.Bytes;
                last = storeEvent.Revision;
            }

            return last > reached ? last : reached;
        }
    }

    public void Add(StoreEvent storeEvent)
    {
        lock (_lock)
        {
            if (_next - _first == _ring.Length)
            {
                Grow();
            }

            At(_next++) = storeEvent;
        }
    }

    /// <summary>Drops the oldest event.</summary>
    public void RemoveFirst()
    {
        lock (_lock)
        {
            CompleteAfter = At(_first).Revision;
            At(_first++) = null!;
        }
    }

    /// <summary>Drops all events, because some after them were missed.</summary>
    public void Reset(Revision completeAfter)
    {
        lock (_lock)
        {
            Array.Clear(_ring);
            _first = _next;
            CompleteAfter = completeAfter;
        }
    }

    /// <summary>Registers a watcher to be woken by events under its prefix.</summary>
    public void Register(WatchSignal watcher)
    {
        lock (_lock)
        {
            if (watcher.ExactKey is not { } key)
            {
                _watchers = [.. _watchers, watcher];
                return;
            }

            if (!_byKey.TryGetValue(key, out List<WatchSignal>? sharing))
            {
                _byKey.Add(key, sharing = []);
            }

            sharing.Add(watcher);
        }
    }

    public void Unregister(WatchSignal watcher)
    {
        lock (_lock)
        {
            if (watcher.ExactKey is not { } key)
            {
                _watchers = Array.FindAll(_watchers, other => other != watcher);
            }
            else if (_byKey[key] is var sharing && sharing.Remove(watcher) && sharing.Count == 0)
            {
                _byKey.Remove(key);
            }
        }
    }

    /// <summary>Wakes the watchers that an event may concern.</summary>
    public void Wake(StoreEvent storeEvent)
    {
        string key = storeEvent.KeyText;
        lock (_lock)
        {
            foreach (WatchSignal watcher in _watchers)
            {
                if (key.StartsWith(watcher.Prefix, StringComparison.Ordinal))
                {
                    watcher.Wake();
                }
            }

            if (_byKey.TryGetValue(key, out List<WatchSignal>? sharing))
            {
                sharing.ForEach(static watcher => watcher.Wake());
            }
        }
    }

    /// <summary>Wakes the watchers whose deadline has passed.</summary>
    public void WakeDue(long now) => ForEach(watcher => watcher.WakeIfDue(now));

    public void WakeAll() => ForEach(static watcher => watcher.Wake());

    private void ForEach(Action<WatchSignal> action)
    {
        lock (_lock)
        {
            Array.ForEach(_watchers, action);
            foreach (List<WatchSignal> sharing in _byKey.Values)
            {
                sharing.ForEach(action);
            }
        }
    }

    private ref StoreEvent At(long index) => ref _ring[index & (_ring.Length - 1)];

    private long FindAfter(Revision revision)
    {
        long low = _first;
        long high = _next;
        while (low < high)
        {
            long middle = low + ((high - low) / 2);
            (low, high) = At(middle).Revision > revision ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private void Grow()
    {
        var larger = new StoreEvent[_ring.Length * 2];
        for (long index = _first; index < _next; index++)
        {
            larger[index & (larger.Length - 1)] = At(index);
        }

        _ring = larger;
    }
}
