using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Keelson.Store.Host.Threads;

namespace Keelson.Store.Collections.Writes;

/// <summary>
/// A queue for each key that callers of this program are updating. Of concurrent compare-and-swap attempts only one
/// succeeds, and each costs a write, so they run one at a time instead.
/// </summary>
internal static class KeyUpdateQueues
{
    private static readonly ConditionalWeakTable<IKeelsonStore, ConcurrentDictionary<Bytes, FifoLock>> Stores = [];

    public static bool HasWaiters(IKeelsonStore store, Bytes key) =>
        Stores.TryGetValue(store, out ConcurrentDictionary<Bytes, FifoLock>? queues) && queues.ContainsKey(key);

    public static KeyTicket Join(IKeelsonStore store, Bytes key)
    {
        ConcurrentDictionary<Bytes, FifoLock> queues = Stores.GetValue(store, static _ => new());
        return new KeyTicket(queues, key, queues.GetOrAdd(key, static _ => new FifoLock()));
    }

    internal sealed class KeyTicket(ConcurrentDictionary<Bytes, FifoLock> queues, Bytes key, FifoLock queue)
        : IDisposable
    {
        private readonly FifoLock.LockTicket _ticket = queue.Join();

        /// <summary>Waits until all earlier callers are done.</summary>
        public ValueTask WaitAsync(CancellationToken cancellationToken) =>
            new(_ticket.Turn.WaitAsync(cancellationToken));

        public void Dispose()
        {
            _ticket.Dispose();
            if (queue.IsEmpty)
            {
                // A caller that joins this queue right now is not ordered with those in a new one, and may retry.
                queues.TryRemove(key, out _);
            }
        }
    }
}
