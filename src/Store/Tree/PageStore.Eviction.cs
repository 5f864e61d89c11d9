namespace Keelson.Store.Tree;

/// <summary>Keeps the memory of tree pages below its limit by evicting clean leaves with the CLOCK algorithm.</summary>
/// <remarks>
/// <para>
/// A hand moves around the table of frames. A leaf that was read since the last round only loses its "referenced" mark;
/// one without the mark is evicted. Inner pages stay, and dirty leaves must be written by a checkpoint first.
/// </para>
/// <para>
/// Example: leaves A, B and C are in memory, and B was read recently. The hand evicts A, clears B's mark and evicts C.
/// If B is not read again, the next round evicts it. An evicted page is freed only after the last reader that could see
/// it has left its epoch.
/// </para>
/// </remarks>
internal sealed partial class PageStore
{
    /// <summary>Readers may exceed the limit by this fraction before they evict pages themselves.</summary>
    private const int ExcessDivisor = 8;

    private int _hand = 1;
    private long _droppedBytes;
    private long _excessNext;
    private int _isLoaderEvicting;
    private bool _wasFull;

    /// <summary>Bytes above the limit, without evicted pages that wait for readers.</summary>
    private long ExcessBytes =>
        ResidentBytes - Interlocked.Read(ref _droppedBytes) - _options.ResidentBytesMax;

    /// <summary>
    /// Evicts clean leaves that were not read since the last round, until the limit holds or none is left. Returns the
    /// evicted bytes, which are freed when no reader can see them. Any thread.
    /// </summary>
    public long Evict()
    {
        lock (_lock)
        {
            ReclaimLocked();
        }

        // Two rounds, since the first one may only clear marks.
        long dropped = DropCold(2L * _frames.End, ExcessBytes);
        if (dropped > 0)
        {
            Volatile.Write(ref _wasFull, true);
        }

        AllowExcess();
        return dropped;
    }

    /// <summary>
    /// Evicts the clean leaves that were not read since the last call. A cache that was full meanwhile keeps them: its
    /// hand has cleared the marks of leaves that are in use.
    /// </summary>
    public void EvictUnused()
    {
        if (!Interlocked.Exchange(ref _wasFull, false))
        {
            DropCold(_frames.End - 1, long.MaxValue);
        }
    }

    private long DropCold(long steps, long wanted)
    {
        const int framesPerTurn = 1024;
        long dropped = 0;
        for (; steps > 0 && dropped < wanted; steps -= framesPerTurn)
        {
            lock (_lock)
            {
                dropped += DropColdLocked((int)Math.Min(framesPerTurn, steps), wanted - dropped);
                // Writes need this lock too, so each turn frees its own pages instead of leaving all to the last.
                ReclaimLocked();
            }
        }

        return dropped;
    }

    /// <summary>
    /// Readers of a tree larger than the cache can load pages faster than maintenance evicts them, so they evict too.
    /// After an attempt without effect, the next one waits until the excess has grown further.
    /// </summary>
    private void EvictWhenFarOver()
    {
        if (ExcessBytes > Volatile.Read(ref _excessNext) && Interlocked.Exchange(ref _isLoaderEvicting, 1) == 0)
        {
            try
            {
                Evict();
            }
            finally
            {
                Volatile.Write(ref _isLoaderEvicting, 0);
            }
        }
    }

    private void AllowExcess() => Volatile.Write(
        ref _excessNext, Math.Max(0, ExcessBytes) + (_options.ResidentBytesMax / ExcessDivisor));

    private long DropColdLocked(int frames, long wanted)
    {
        long dropped = 0;
        for (; frames > 0 && dropped < wanted; frames--)
        {
            _hand = _hand + 1 < _frames.End ? _hand + 1 : 1;
            ref Frame entry = ref _frames[_hand];
            nint address = Volatile.Read(ref entry.Address);
            if (entry.Level != 0 || entry.DiskSegment == 0 || address == 0)
            {
                continue;
            }

            if (entry.Referenced)
            {
                entry.Referenced = false;
            }
            else if (Interlocked.CompareExchange(ref entry.Address, 0, address) == address)
            {
                dropped += Bytes(address).Length;
                Interlocked.Add(ref _droppedBytes, Bytes(address).Length);
                _retiredPages.Enqueue(new RetiredPage(0, address, 0, _epochs.Stamp()));
            }
        }

        return dropped;
    }
}
