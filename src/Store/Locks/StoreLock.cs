using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store.Locks;

namespace Keelson.Store;

/// <summary>A held lock. Disposing it releases it to the next waiter.</summary>
public sealed class StoreLock : IAsyncDisposable
{
    private readonly RenewedLease _lease;
    private readonly CancellationTokenSource _lost;
    private readonly CancellationTokenSource _ended;

    internal StoreLock(IKeelsonStore store, RenewedLease lease, LockPlace place, Revision held)
    {
        _lease = lease;
        Key = place.Key;
        FencingToken = place.Created;
        _lost = CancellationTokenSource.CreateLinkedTokenSource(lease.Lost);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(lease.Lost);
        _ = WatchAsync(store, held);
    }

    /// <summary>The key that stands for this holder.</summary>
    public Bytes Key { get; }

    /// <summary>
    /// The revision that created <see cref="Key"/>. It is greater for each later holder, so that other systems can
    /// refuse a request that carries a smaller one than they have seen.
    /// </summary>
    public Revision FencingToken { get; }

    /// <summary>
    /// Is cancelled when the lock was lost before it was released: its lease has ended, or its key was deleted. Whoever
    /// holds it must stop then.
    /// </summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>
    /// A condition for <see cref="Transaction.When"/> that is true while the lock is held. A write guarded by it cannot
    /// take effect after the lock was lost.
    /// </summary>
    public Condition StillHeld => Condition.Lease(Key, Comparison.Equal, _lease.Id);

    /// <summary>Releases the lock.</summary>
    public ValueTask DisposeAsync()
    {
        _ended.Cancel();
        return _lease.DisposeAsync();
    }

    private async Task WatchAsync(IKeelsonStore store, Revision held)
    {
        // The wait fails only when the lock has ended otherwise.
        await new LockWatch(store, Key, FencingToken).WaitAsync(held, _ended.Token).IgnoreFailure();
        if (!_ended.IsCancellationRequested)
        {
            _lost.Cancel();
        }
    }
}
