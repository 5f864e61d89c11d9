using System.Runtime.InteropServices;
using Keelson.Etcd;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// How many bytes of changes the store holds, by source and time. The watch cache reports the entries that any server
/// adds or deletes; those from before its start are counted once, in the background.
/// </summary>
internal sealed class ChangeLedger
{
    /// <summary>Times are rounded down to 65 ms, which bounds the memory that a burst of changes takes.</summary>
    private const long TimeMask = ~0xffffL;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, Tally>[] _talliesByTime = [[], []];
    private readonly long[] _bytes = [0, 0];
    private long _deletedBytes;
    private Revision _uncounted;
    private Revision _reached;

    public long Bytes => Volatile.Read(ref _bytes[0]) + Volatile.Read(ref _bytes[1]);

    /// <summary>The size of all changes that were deleted since this server's start.</summary>
    public long DeletedBytes => Volatile.Read(ref _deletedBytes);

    /// <summary>A revision, and <see cref="DeletedBytes"/> up to it.</summary>
    public (Revision Revision, long Bytes) Deleted
    {
        get
        {
            lock (_lock)
            {
                return (_reached, _deletedBytes);
            }
        }
    }

    /// <summary>The revision whose entries have yet to be counted; zero if there is none.</summary>
    public Revision Uncounted
    {
        get
        {
            lock (_lock)
            {
                return _uncounted;
            }
        }
    }

    /// <summary>The events that follow are those after this revision.</summary>
    public void Begin(Revision revision)
    {
        lock (_lock)
        {
            Array.ForEach(_talliesByTime, static tallies => tallies.Clear());
            Array.Clear(_bytes);
            _uncounted = _reached = revision;
        }
    }

    /// <summary>For when <see cref="Uncounted"/> was compacted before it was counted.</summary>
    public void BeginAgain()
    {
        lock (_lock)
        {
            Begin(_reached);
        }
    }

    /// <summary>Counts the store's events up to a revision.</summary>
    public void Take(IReadOnlyList<WatchEvent> events, Revision reached)
    {
        lock (_lock)
        {
            for (int index = 0; index < events.Count; index++)
            {
                if (events[index] is { IsDelete: true } or { Current.Version: 1 })
                {
                    Count(events[index].Current, events[index].IsDelete);
                }
            }

            _reached = reached;
        }
    }

    /// <summary>Any key that is no entry of an index is ignored.</summary>
    public void Count(StoredValue entry, bool isDeleted)
    {
        if (!ChangeKey.TryReadCost(entry.Key.Span, out ChangeSource source, out long time, out long bytes))
        {
            return;
        }

        lock (_lock)
        {
            Add((int)source, time & TimeMask, isDeleted ? new(-bytes, default) : new(bytes, entry.CreateRevision));
            _deletedBytes += isDeleted ? bytes : 0;
        }
    }

    /// <summary>Adds the entries of <see cref="Uncounted"/>, unless the watch cache has begun anew since.</summary>
    public void Complete(Revision revision, ChangeLedger counted)
    {
        lock (_lock)
        {
            for (int source = 0; source < _bytes.Length && revision == _uncounted; source++)
            {
                foreach ((long time, Tally tally) in counted._talliesByTime[source])
                {
                    Add(source, time, tally);
                }
            }

            if (revision == _uncounted)
            {
                _uncounted = default;
            }
        }
    }

    /// <summary>
    /// The changes of a source that have to go; null if all may stay. Each source is sure of half of the room, and may
    /// use what the other leaves. Revisions say which are the oldest, since a time is only what some clock said.
    /// </summary>
    /// <param name="expired">The changes up to this revision go in any case.</param>
    public OldChanges? FindOldest(ChangeSource source, Revision expired, long bytesMax)
    {
        long excess;
        KeyValuePair<long, Tally>[] candidates;
        lock (_lock)
        {
            excess = _bytes[(int)source] - Math.Max(bytesMax / 2, bytesMax - _bytes[1 - (int)source]);
            Revision limit = excess > 0 ? new Revision(long.MaxValue) : expired;
            candidates =
                [.. _talliesByTime[(int)source].Where(pair => pair.Value.Bytes > 0 && pair.Value.Last <= limit)];
        }

        OldChanges? found = null;
        foreach ((long time, Tally tally) in candidates.OrderBy(static pair => pair.Value.Last.Value))
        {
            if (excess <= 0 && tally.Last > expired)
            {
                break;
            }

            found = new OldChanges(
                tally.Last, Math.Min(found?.Since ?? time, time), Math.Max(found?.End ?? 0, time - TimeMask));
            excess -= tally.Bytes;
        }

        return found;
    }

    private void Add(int source, long time, Tally added)
    {
        Dictionary<long, Tally> tallies = _talliesByTime[source];
        Tally tally = tallies.GetValueOrDefault(time);
        _bytes[source] += added.Bytes;
        if (tally.Bytes + added.Bytes == 0)
        {
            tallies.Remove(time);
        }
        else
        {
            tallies[time] = new Tally(tally.Bytes + added.Bytes, tally.Last > added.Last ? tally.Last : added.Last);
        }
    }

    /// <summary>The changes of one rounded time, and the revision of the last.</summary>
    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Tally(long Bytes, Revision Last);
}
