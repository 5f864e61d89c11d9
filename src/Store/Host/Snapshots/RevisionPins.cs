using Keelson.Base.Seams;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// All revision pins. Trimming and reclaim wait for the oldest one, but not for a stalled reader, which must not keep
/// disk space from being freed.
/// </summary>
internal sealed class RevisionPins(IClock clock)
{
    /// <summary>The longest time between two steps of a reader for which its pin delays trimming.</summary>
    public const long MillisecondsMax = 10 * 60 * 1000;

    private readonly Lock _lock = new();
    private readonly List<RevisionPin> _open = [];
    private Action _left = static () => { };
    private int _count;

    /// <summary>The deadline of a pin that is renewed now.</summary>
    internal long NextDeadline => clock.MonotonicMilliseconds + MillisecondsMax;

    /// <summary>Sets what to call when a pin is released, since trimming may continue.</summary>
    public void Connect(Action left) => _left = left;

    /// <summary>Creates a pin that retains all revisions. Call it before loading the state.</summary>
    public RevisionPin Pin()
    {
        var reader = new RevisionPin(this);
        lock (_lock)
        {
            _open.Add(reader);
        }

        // A full fence: the count is visible before the caller loads the state. The apply thread publishes a state,
        // executes a fence and then reads the count, so one of the two sees the other.
        Interlocked.Increment(ref _count);
        return reader;
    }

    /// <summary>
    /// The oldest retained revision; long.MaxValue without pins. Expires overdue pins first, so the caller may trim
    /// everything older. On the apply thread, between batches.
    /// </summary>
    public long Oldest()
    {
        if (Volatile.Read(ref _count) == 0)
        {
            return long.MaxValue;
        }

        long now = clock.MonotonicMilliseconds;
        long oldest = long.MaxValue;
        lock (_lock)
        {
            for (int index = _open.Count - 1; index >= 0; index--)
            {
                if (_open[index].DeadlineMilliseconds <= now)
                {
                    _open[index].Expire();
                    RemoveAt(index);
                }
                else
                {
                    oldest = Math.Min(oldest, _open[index].Revision);
                }
            }
        }

        return oldest;
    }

    /// <summary>Expires the pins of responses that have paused, and hold up a compaction. Returns how many.</summary>
    public int EndPaused(long compactRevision, TimeSpan pause)
    {
        if (Volatile.Read(ref _count) == 0)
        {
            return 0;
        }

        long deadline = NextDeadline - (long)pause.TotalMilliseconds;
        List<RevisionPin> paused;
        lock (_lock)
        {
            paused = _open.FindAll(
                pin => pin.GivesWay && pin.Revision < compactRevision && pin.DeadlineMilliseconds <= deadline);
        }

        foreach (RevisionPin pin in paused)
        {
            pin.Expire();
            Release(pin);
        }

        return paused.Count;
    }

    internal void Release(RevisionPin reader)
    {
        lock (_lock)
        {
            int index = _open.IndexOf(reader);
            if (index >= 0)
            {
                RemoveAt(index);
            }
        }

        _left();
    }

    private void RemoveAt(int index)
    {
        _open.RemoveAt(index);
        Interlocked.Decrement(ref _count);
    }
}
