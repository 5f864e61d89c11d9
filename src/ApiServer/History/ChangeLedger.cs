using Keelson.Etcd;

namespace Keelson.ApiServer.History;

/// <summary>
/// How many bytes of changes the store holds, by source and time. The watch cache reports the entries that any server
/// adds or deletes; those from before its start are counted once, in the background.
/// </summary>
internal sealed class ChangeLedger
{
    /// <summary>Times are rounded down to 65 ms, which bounds the memory that a burst of changes takes.</summary>
    private const long TimeMask = ~0xffffL;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, long>[] _bytesByTime = [[], []];
    private readonly long[] _bytes = [0, 0];
    private Revision _uncounted;
    private Revision _reached;

    public long Bytes => Volatile.Read(ref _bytes[0]) + Volatile.Read(ref _bytes[1]);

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
            Array.ForEach(_bytesByTime, static times => times.Clear());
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
                    Count(events[index].Current.Key.Span, events[index].IsDelete ? -1 : 1);
                }
            }

            _reached = reached;
        }
    }

    public void Count(ReadOnlySpan<byte> key, int sign)
    {
        if (ChangeKey.TryReadCost(key, out ChangeSource source, out long time, out long bytes))
        {
            Add((int)source, time & TimeMask, sign * bytes);
        }
    }

    /// <summary>Adds the entries of <see cref="Uncounted"/>, unless the watch cache has begun anew since.</summary>
    public void Complete(Revision revision, ChangeLedger counted)
    {
        lock (_lock)
        {
            for (int source = 0; source < _bytes.Length && revision == _uncounted; source++)
            {
                foreach ((long time, long bytes) in counted._bytesByTime[source])
                {
                    Add(source, time, bytes);
                }
            }

            _uncounted = revision == _uncounted ? default : _uncounted;
        }
    }

    /// <summary>
    /// The time before which a source's changes have to go; 0 if all may stay. Each source is sure of half of the room,
    /// and may use what the other leaves.
    /// </summary>
    /// <param name="oldest">Older changes go in any case.</param>
    public long FindCutoff(ChangeSource source, long oldest, long bytesMax)
    {
        lock (_lock)
        {
            long excess = _bytes[(int)source] - Math.Max(bytesMax / 2, bytesMax - _bytes[1 - (int)source]);
            long cutoff = 0;
            foreach ((long time, long bytes) in _bytesByTime[(int)source])
            {
                long end = time - TimeMask;
                if (excess <= 0 && end > oldest)
                {
                    break;
                }

                (cutoff, excess) = (end, excess - bytes);
            }

            return cutoff;
        }
    }

    private void Add(int source, long time, long bytes)
    {
        lock (_lock)
        {
            SortedDictionary<long, long> times = _bytesByTime[source];
            long sum = times.GetValueOrDefault(time) + bytes;
            _bytes[source] += bytes;
            if (sum == 0)
            {
                times.Remove(time);
            }
            else
            {
                times[time] = sum;
            }
        }
    }
}
