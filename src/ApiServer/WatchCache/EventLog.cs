namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The latest events of a kind. Each watched scope has a ring with its share of them, so an event costs nothing for the
/// watches of other scopes, and a watch stays current however many of their events are dropped.
/// </summary>
/// <remarks>Only the watch cache adds and removes events; any number of watches read.</remarks>
internal sealed class EventLog
{
    private readonly Lock _lock = new();
    private readonly SelectorIndex _index;
    private readonly ScopeMap<EventRing> _rings;
    private readonly EventRing _all;
    private readonly HashSet<EventRing> _changed = [];

    public EventLog(SelectorIndex index, Revision completeAfter)
    {
        (_index, _rings, _all) = (index, new(index), new(completeAfter));
        _rings.Add(new WatchScope(index.Prefix), _all);
    }

    /// <summary>The log has every event after this revision, up to the watch cache's.</summary>
    public Revision CompleteAfter => _all.CompleteAfter;

    /// <inheritdoc cref="EventRing.Collect"/>
    public Revision? Collect(WatchScope scope, Revision after, Revision reached, List<StoreEvent> into)
    {
        lock (_lock)
        {
            return _rings.Find(scope)!.Collect(after, reached, into);
        }
    }

    public void Add(StoreEvent storeEvent)
    {
        lock (_lock)
        {
            foreach (EventRing ring in _rings.ConcernedBy(storeEvent))
            {
                ring.Add(storeEvent);
                _changed.Add(ring);
            }
        }
    }

    /// <inheritdoc cref="EventRing.RemoveFirst"/>
    public void RemoveFirst()
    {
        lock (_lock)
        {
            _rings.ConcernedBy(_all[0]).ForEach(static ring => ring.RemoveFirst());
        }
    }

    /// <inheritdoc cref="EventRing.Reset"/>
    public void Reset(Revision completeAfter)
    {
        lock (_lock)
        {
            foreach (EventRing ring in _rings.Values)
            {
                ring.Reset(completeAfter);
            }
        }
    }

    /// <summary>From now on the watcher's scope can be read, and its events wake the watcher.</summary>
    public void Register(WatchSignal watcher)
    {
        lock (_lock)
        {
            (_rings.Find(watcher.Scope) ?? AddRing(watcher.Scope)).Watchers.Add(watcher);
        }
    }

    public void Unregister(WatchSignal watcher)
    {
        lock (_lock)
        {
            EventRing ring = _rings.Find(watcher.Scope)!;
            ring.Watchers.Remove(watcher);
            if (ring.Watchers.Count == 0 && ring != _all)
            {
                _rings.Remove(watcher.Scope);
            }
        }
    }

    /// <summary>Wakes the watchers of the events that were added since the last call.</summary>
    public void WakeConcerned()
    {
        lock (_lock)
        {
            ForEach(_changed, static watcher => watcher.Wake());
            _changed.Clear();
        }
    }

    /// <summary>Wakes the watchers whose deadline has passed.</summary>
    public void WakeDue(long now) => ForEach(_rings.Values, watcher => watcher.WakeIfDue(now));

    public void WakeAll() => ForEach(_rings.Values, static watcher => watcher.Wake());

    private EventRing AddRing(WatchScope scope)
    {
        var ring = new EventRing(CompleteAfter);
        var alone = new ScopeMap<EventRing>(_index);
        alone.Add(scope, ring);
        for (int index = 0; index < _all.Count; index++)
        {
            if (alone.ConcernedBy(_all[index]).Count > 0)
            {
                ring.Add(_all[index]);
            }
        }

        _rings.Add(scope, ring);
        // The watch cache may not have published the last of these events yet.
        if (_changed.Count > 0)
        {
            _changed.Add(ring);
        }

        return ring;
    }

    private void ForEach(IEnumerable<EventRing> rings, Action<WatchSignal> action)
    {
        lock (_lock)
        {
            foreach (EventRing ring in rings)
            {
                foreach (WatchSignal watcher in ring.Watchers)
                {
                    action(watcher);
                }
            }
        }
    }
}
