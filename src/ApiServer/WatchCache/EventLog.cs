using Keelson.Etcd;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The latest events of a kind. Each watched scope has a ring with its share of them, so an event costs nothing for the
/// watches of other scopes, and a watch stays current however many of their events are dropped.
/// </summary>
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

    public long Bytes { get; private set; }

    /// <summary>Whether the log begins after dropped events, rather than where the watch cache began.</summary>
    public bool HasDropped { get; private set; }

    /// <inheritdoc cref="EventRing.Collect"/>
    public Revision? Collect(WatchScope scope, Revision after, Revision reached, List<StoreEvent> into)
    {
        lock (_lock)
        {
            EventRing ring = _rings.Find(scope)!;
            if (after < ring.CompleteAfter && after >= CompleteAfter)
            {
                ring.Reset(after, [.. _all.After(after).Where(storeEvent => scope.Has(storeEvent, _index))]);
            }

            return ring.Collect(after, reached, into);
        }
    }

    /// <summary>The log's own copy of a version of an object; null if it has none, or only a decrypted one.</summary>
    public StoredValue? FindValue(StoredValue version)
    {
        lock (_lock)
        {
            StoredValue? own = _all.FindLast(version.ModRevision)?.Change.Current;
            bool isSame = own?.ModRevision == version.ModRevision && own.Key.Span.SequenceEqual(version.Key.Span)
                && own.Value.Span.SequenceEqual(version.Value.Span);
            return isSame ? own : null;
        }
    }

    public void Add(StoreEvent storeEvent)
    {
        lock (_lock)
        {
            Bytes += storeEvent.Bytes;
            foreach (EventRing ring in _rings.ConcernedBy(storeEvent))
            {
                ring.Add(storeEvent);
                _changed.Add(ring);
            }
        }
    }

    /// <summary>Puts the events of an earlier log before its own, if it still begins where that one ends.</summary>
    public void Prepend(EventLog earlier, Revision end)
    {
        lock (_lock)
        {
            if (!HasDropped && CompleteAfter == end)
            {
                _all.Reset(earlier.CompleteAfter, [.. earlier._all.After(default), .. _all.After(default)]);
                (Bytes, HasDropped) = (Bytes + earlier.Bytes, earlier.HasDropped);
            }
        }
    }

    /// <summary>Drops the oldest events, until that has freed this much.</summary>
    /// <param name="through">Later events stay.</param>
    public void Drop(long bytes, Revision? through = null)
    {
        lock (_lock)
        {
            long left = Bytes - bytes;
            while (Bytes > left && _all.Count > 0 && (through is null || _all[0].Revision <= through))
            {
                DropFirst(_all[0]);
            }
        }
    }

    /// <summary>Drops all events, because some after them were missed.</summary>
    public void Reset(Revision completeAfter)
    {
        lock (_lock)
        {
            (Bytes, HasDropped) = (0, false);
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
            if (ring.Watchers.Remove(watcher) == 0 && ring != _all)
            {
                _rings.Remove(watcher.Scope);
            }
        }
    }

    /// <summary>Wakes the watchers of the events that were added since the last call.</summary>
    public void WakeConcerned(TimeProvider time)
    {
        lock (_lock)
        {
            foreach (EventRing ring in _changed)
            {
                ring.Watchers.Wake(time);
            }

            _changed.Clear();
        }
    }

    public void WakeAll(TimeProvider time)
    {
        lock (_lock)
        {
            foreach (EventRing ring in _rings.Values)
            {
                ring.Watchers.Wake(time);
            }
        }
    }

    /// <summary>The new ring gets the earlier events only as far back as a watch asks for them.</summary>
    private EventRing AddRing(WatchScope scope)
    {
        var ring = new EventRing(_all.Count > 0 ? _all[_all.Count - 1].Revision : CompleteAfter);
        _rings.Add(scope, ring);
        // The watch cache may not have published the last of those events yet.
        if (_changed.Count > 0)
        {
            _changed.Add(ring);
        }

        return ring;
    }

    private void DropFirst(StoreEvent first)
    {
        (Bytes, HasDropped) = (Bytes - first.Bytes, true);
        foreach (EventRing ring in _rings.ConcernedBy(first))
        {
            if (ring.Count > 0 && ring[0] == first)
            {
                ring.RemoveFirst();
            }
        }
    }
}
