using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Keelson.Base.Memory;

/// <summary>
/// Lets readers use memory that one owner replaces, without locks or reference counts (epoch-based reclamation, Fraser,
/// "Practical lock-freedom", 2004, section 5.2.3).
/// </summary>
/// <remarks>
/// Promises: memory retired after a reader entered is not freed before that reader leaves. A reader announces the
/// current epoch in a slot of its own and then loads what it reads; an owner first unlinks memory, then retires it with
/// the epoch of that moment; memory is freed once every announced epoch is younger. A slot holds 0 when free. Entering
/// allocates nothing. <see cref="Retire"/> and <see cref="Collect"/> may be called from any thread.
/// </remarks>
internal sealed class EpochGate : IDisposable
{
    /// <summary>More readers than this at once wait for a slot; a reader holds one for microseconds.</summary>
    public const int ReadersMax = 128;

    /// <summary>
    /// Slots are this many longs apart so that no two share a cache line (64 bytes, prefetched in pairs).
    /// </summary>
    private const int SlotStride = 16;

    /// <summary>Beside its slot, a renewed pin has the epoch in which it entered.</summary>
    private const int EnteredOffset = 1;

    /// <summary>Far longer than a thread is preempted. A reader that stays longer has leaked its pin.</summary>
    private const int LeaveMillisecondsMax = 30_000;

    private readonly long[] _slots = new long[ReadersMax * SlotStride];
    private readonly Lock _retiredLock = new();
    // An initial capacity avoids the JIT compilation that an empty collection of structs needs.
    private readonly Queue<Retired> _retired = new(4);
    private long _epoch = 1;
    private long _retiredBytes;

    /// <summary>Bytes retired and not yet freed.</summary>
    public long RetiredBytes => Volatile.Read(ref _retiredBytes);

    /// <summary>True while any reader is inside. For exclusive access, block new readers and wait for false.</summary>
    public bool HasReaders => OldestAnnounced() != long.MaxValue;

    /// <summary>Announces a reader. Dispose the pin on the same thread, soon.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public EpochPin Enter()
    {
        int start = Environment.CurrentManagedThreadId % ReadersMax;
        var spinner = new SpinWait();
        while (true)
        {
            for (int step = 0; step < ReadersMax; step++)
            {
                int index = (start + step) % ReadersMax * SlotStride;
                ref long slot = ref _slots[index];
                // The compare-exchange is a full fence: the reads of the caller come after the announcement.
                if (Volatile.Read(ref slot) == 0
                    && Interlocked.CompareExchange(ref slot, Volatile.Read(ref _epoch), 0) == 0)
                {
                    return new EpochPin(ref slot, index);
                }
            }

            spinner.SpinOnce();
        }
    }

    /// <summary>
    /// Moves a pin to the current epoch, so that the memory which its reader has seen may be freed. To
    /// <see cref="HasPassed"/> it stays an old reader until <see cref="EndRenewals"/>.
    /// </summary>
    internal void Renew(int index)
    {
        Interlocked.CompareExchange(ref _slots[index + EnteredOffset], _slots[index], 0);
        Interlocked.Exchange(ref _slots[index], Volatile.Read(ref _epoch));
    }

    /// <summary>Called before a renewed pin is disposed.</summary>
    internal void EndRenewals(int index) => Volatile.Write(ref _slots[index + EnteredOffset], 0);

    /// <summary>Takes over memory that no new reader can reach any more.</summary>
    public void Retire(NativeBlock block)
    {
        lock (_retiredLock)
        {
            _retired.Enqueue(new Retired(block, Volatile.Read(ref _epoch)));
            _retiredBytes += block.Length;
        }
    }

    /// <summary>
    /// Frees what no reader of an older epoch can still see, and begins a new one if anything waits for it. A full
    /// fence in any case.
    /// </summary>
    public void Collect()
    {
        Interlocked.MemoryBarrier();
        lock (_retiredLock)
        {
            if (_retired.Count == 0)
            {
                // There is nothing to free, so the epoch need not advance and the 128 slots need not be read: the usual
                // case between batches.
                return;
            }

            Interlocked.Increment(ref _epoch);
            long oldest = OldestAnnounced();
            while (_retired.TryPeek(out Retired head) && head.Epoch < oldest)
            {
                _retired.Dequeue();
                _retiredBytes -= head.Block.Length;
                head.Block.Free();
            }
        }
    }

    /// <summary>
    /// The epoch of this moment, for owners that keep their own list of what they unlinked: readers of later epochs
    /// cannot see what was unlinked before the call.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Stamp()
    {
        // The unlinking store must be visible before the epoch is read, or a reader of the next one could miss it.
        Interlocked.MemoryBarrier();
        return Volatile.Read(ref _epoch);
    }

    /// <summary>
    /// Begins a new epoch and returns the oldest one that a reader still announces (<see cref="long.MaxValue"/> without
    /// readers): what carries a smaller <see cref="Stamp"/> has no reader left.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Advance()
    {
        Interlocked.Increment(ref _epoch);
        return OldestAnnounced();
    }

    /// <summary>
    /// Begins a new epoch. Once <see cref="HasPassed"/> is true for the returned mark, every reader that was inside at
    /// this moment has left. For resources other than memory, such as a file that readers may still open.
    /// </summary>
    public long Mark() => Interlocked.Increment(ref _epoch);

    /// <summary>True when no reader from before <paramref name="mark"/> is inside.</summary>
    public bool HasPassed(long mark) => OldestAnnounced() >= mark && OldestAnnounced(EnteredOffset) >= mark;

    /// <summary>
    /// Frees everything. Waits for readers that entered only to find their store closed; no other may be inside.
    /// </summary>
    public void Dispose()
    {
        Invariant.Require(SpinWait.SpinUntil(() => !HasReaders, LeaveMillisecondsMax));
        lock (_retiredLock)
        {
            while (_retired.TryDequeue(out Retired head))
            {
                head.Block.Free();
            }

            _retiredBytes = 0;
        }
    }

    private long OldestAnnounced(int offset = 0)
    {
        long oldest = long.MaxValue;
        for (int index = offset; index < _slots.Length; index += SlotStride)
        {
            long announced = Volatile.Read(ref _slots[index]);
            if (announced != 0)
            {
                oldest = Math.Min(oldest, announced);
            }
        }

        return oldest;
    }

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Retired(NativeBlock Block, long Epoch);
}
