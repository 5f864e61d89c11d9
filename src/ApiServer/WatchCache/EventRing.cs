namespace Keelson.ApiServer.WatchCache;

/// <summary>The latest events of a scope, in order, and the watches that read them. Not thread-safe.</summary>
internal sealed class EventRing(Revision completeAfter)
{
    /// <summary>
    /// A watch that fell behind reads its backlog in pieces of this size, so that it needs little memory.
    /// </summary>
    public const int PieceBytesMax = 64 << 10;

    private StoreEvent[] _ring = new StoreEvent[2];
    private long _first;
    private long _next;

    /// <summary>The ring has every event of its scope after this revision, up to the watch cache's.</summary>
    public Revision CompleteAfter { get; private set; } = completeAfter;

    public WatcherSet Watchers { get; } = new();

    public int Count => (int)(_next - _first);

    public StoreEvent this[int index] => At(_first + index);

    /// <summary>Reads the events after a revision, up to the size of one piece.</summary>
    /// <param name="after">The last revision that the watch has.</param>
    /// <param name="reached">The watch cache's revision, read before the call.</param>
    /// <param name="into">Receives the events.</param>
    /// <returns>The revision that the watch has then; null if events after its revision were already dropped.</returns>
    public Revision? Collect(Revision after, Revision reached, List<StoreEvent> into)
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

    public IEnumerable<StoreEvent> After(Revision revision)
    {
        for (long index = FindAfter(revision); index < _next; index++)
        {
            yield return At(index);
        }
    }

    /// <summary>The last event up to a revision; null if there is none.</summary>
    public StoreEvent? FindLast(Revision revision)
    {
        long next = FindAfter(revision);
        return next > _first ? At(next - 1) : null;
    }

    public void Add(StoreEvent storeEvent)
    {
        if (Count == _ring.Length)
        {
            Resize(_ring.Length * 2);
        }

        At(_next++) = storeEvent;
    }

    /// <summary>Drops the oldest event.</summary>
    public void RemoveFirst()
    {
        CompleteAfter = At(_first).Revision;
        At(_first++) = null!;
        // Otherwise each scope would keep the room of its busiest moment.
        if (Count < _ring.Length / 8)
        {
            Resize(_ring.Length / 2);
        }
    }

    /// <summary>Replaces its events by all those after a revision.</summary>
    public void Reset(Revision revision, params ReadOnlySpan<StoreEvent> events)
    {
        Array.Clear(_ring);
        (_first, CompleteAfter) = (_next, revision);
        foreach (StoreEvent storeEvent in events)
        {
            Add(storeEvent);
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

    private void Resize(int length)
    {
        var resized = new StoreEvent[length];
        for (long index = _first; index < _next; index++)
        {
            resized[index & (length - 1)] = At(index);
        }

        _ring = resized;
    }
}
