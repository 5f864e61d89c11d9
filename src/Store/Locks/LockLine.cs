using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Store.Host.Threads;

namespace Keelson.Store.Locks;

/// <summary>
/// The callers in this program that wait for one lock. Only the first of them follows the store's queue, and then
/// leaves it to the next. If each read and followed it, the cost would grow with the square of their number.
/// </summary>
internal sealed class LockLine(LockQueue queue)
{
    private static readonly ConditionalWeakTable<IKeelsonStore, Dictionary<Bytes, LockLine>> Stores = [];

    /// <summary>Callers join the store one at a time, so they have the same order there as in their turns.</summary>
    private readonly FifoLock _joins = new();
    private readonly FifoLock _turns = new();
    private int _callers;

    /// <summary>Joins the queue and waits. Returns null if the key was deleted before its turn.</summary>
    public static async ValueTask<StoreLock?> AcquireAsync(
        IKeelsonStore store, Bytes name, RenewedLease lease, StoreLockOptions options, CancellationToken cancellation)
    {
        // The line may outlive this call, after which the caller may change its bytes.
        name = name.Span.ToArray();
        Dictionary<Bytes, LockLine> lines = Stores.GetValue(store, static _ => []);
        LockLine? line;
        lock (lines)
        {
            if (!lines.TryGetValue(name, out line))
            {
                lines[name] = line = new LockLine(new LockQueue(store, name));
            }

            line._callers++;
        }

        try
        {
            return await line.WaitAsync(lease.Id, options, cancellation) is var (place, held)
                ? new StoreLock(store, lease, place, held)
                : null;
        }
        finally
        {
            lock (lines)
            {
                if (--line._callers == 0)
                {
                    lines.Remove(name);
                }
            }
        }
    }

    private async ValueTask<(LockPlace Place, Revision Held)?> WaitAsync(
        LeaseId lease, StoreLockOptions options, CancellationToken cancellation)
    {
        LockPlace place;
        FifoLock.LockTicket turn;
        using (FifoLock.LockTicket join = _joins.Join())
        {
            await join.Turn.WaitAsync(cancellation);
            place = await queue.JoinAsync(lease, options, reads: _turns.IsEmpty, cancellation);
            turn = _turns.Join();
        }

        using (turn)
        {
            await turn.Turn.WaitAsync(cancellation);
            await queue.WaitAsync(place, cancellation);
            return queue.IsFirst(place) ? (place, queue.Revision) : null;
        }
    }
}
