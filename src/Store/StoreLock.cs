using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>A held lock. Disposing it releases it to the next waiter.</summary>
public sealed class StoreLock : IAsyncDisposable
{
    private readonly RenewedLease _lease;

    internal StoreLock(RenewedLease lease, Bytes key, Revision fencingToken)
    {
        _lease = lease;
        Key = key;
        FencingToken = fencingToken;
    }

    /// <summary>The key that stands for this holder.</summary>
    public Bytes Key { get; }

    /// <summary>
    /// The revision that created <see cref="Key"/>. It is greater for each later holder, so that other systems can
    /// refuse a request that carries a smaller one than they have seen.
    /// </summary>
    public Revision FencingToken { get; }

    /// <summary>Is cancelled when the lock was lost before it was released. Whoever holds it must stop then.</summary>
    public CancellationToken Lost => _lease.Lost;

    /// <summary>
    /// A condition for <see cref="Transaction.When"/> that is true while the lock is held. A write guarded by it cannot
    /// take effect after the lock was lost.
    /// </summary>
    public Condition StillHeld => Condition.Create(Key, Comparison.Equal, FencingToken);

    /// <summary>Releases the lock.</summary>
    public ValueTask DisposeAsync() => _lease.DisposeAsync();
}
