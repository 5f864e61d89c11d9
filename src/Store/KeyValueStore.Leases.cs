using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store;

// Leases: their keys are deleted when they expire, unless they are kept alive.
public sealed partial class KeyValueStore
{
    private const int TtlField = 3;

    /// <summary>Grants a lease.</summary>
    /// <param name="timeToLive">The time to live, which is rounded up to seconds and to the store's minimum.</param>
    /// <param name="id">The id of the lease; 0 to have one chosen.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait; the lease may still be granted. Only a caller that chose the id can find it then.
    /// </param>
    /// <exception cref="StoreException">LeaseExists, LeaseTtlTooLarge.</exception>
    public ValueTask<LeaseGrant> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default) =>
        GrantLeaseForAsync(new StoreCaller(cancellationToken), timeToLive, id);

    /// <summary>The synchronous version, which runs on the calling thread.</summary>
    /// <param name="timeToLive">The time to live, which is rounded up to seconds and to the store's minimum.</param>
    /// <param name="id">The id of the lease; 0 to have one chosen.</param>
    /// <exception cref="StoreException">LeaseExists, LeaseTtlTooLarge.</exception>
    public LeaseGrant GrantLease(TimeSpan timeToLive, LeaseId id = default) =>
        CallerThread.Wait(GrantLeaseForAsync(StoreCaller.Waiting, timeToLive, id));

    /// <summary>Revokes a lease at once, and deletes its keys in one revision.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the lease may still be revoked.</param>
    /// <exception cref="StoreException">LeaseNotFound.</exception>
    public async ValueTask RevokeLeaseAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        var request = new ProtoBuffer();
        RequestEncoder.LeaseId(request, id.Value);
        await ProposeAsync(RequestKind.LeaseRevoke, request, null, new StoreCaller(cancellationToken));
    }

    /// <summary>
    /// Restarts the time to live of a lease; false if the lease has expired. This is durable like a write, so a restart
    /// of the store does not shorten the lease.
    /// </summary>
    /// <param name="id">The lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the lease may still be renewed.</param>
    public async ValueTask<bool> KeepLeaseAliveAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        var request = new ProtoBuffer();
        RequestEncoder.LeaseId(request, id.Value);
        var response = new ProtoBuffer();
        await ProposeAsync(RequestKind.LeaseKeepAlive, request, response, new StoreCaller(cancellationToken));
        long ttlSeconds = ResponseDecoder.Number(response.Written, TtlField);
        response.Release();
        return ttlSeconds > 0;
    }

    /// <summary>The remaining time of a lease; null if it has expired. The read is local.</summary>
    /// <exception cref="StoreDiskException">The disk cannot be read.</exception>
    public TimeSpan? GetLeaseTimeToLive(LeaseId id) => Read<TimeSpan?>(engine =>
        engine.TryGetLease(id, null, out LeaseStatus lease)
            ? TimeSpan.FromMilliseconds(lease.RemainingMilliseconds)
            : null);

    /// <summary>All leases, in the order in which they expire. The read is local.</summary>
    /// <exception cref="StoreDiskException">The disk cannot be read.</exception>
    public IReadOnlyList<LeaseId> ListLeases() => Read(static engine => engine.ListLeases());

    /// <summary>The remaining time of a lease after all completed writes; null if it has expired.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public ValueTask<TimeSpan?> GetLeaseTimeToLiveAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        ReadLatestAsync("LeaseTimeToLive", id, static (store, id) => store.GetLeaseTimeToLive(id), cancellationToken);

    /// <summary>All leases after all completed writes.</summary>
    /// <param name="cancellationToken">Cancels the read.</param>
    public ValueTask<IReadOnlyList<LeaseId>> ListLeasesAsync(CancellationToken cancellationToken = default) =>
        ReadLatestAsync("LeaseLeases", argument: 0, static (store, _) => store.ListLeases(), cancellationToken);

    private async ValueTask<LeaseGrant> GrantLeaseForAsync(StoreCaller caller, TimeSpan timeToLive, LeaseId id)
    {
        // Timeout.InfiniteTimeSpan is negative: it would be raised to the minimum TTL, and the keys would soon be gone.
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, TimeSpan.Zero);
        await caller.LeaveAsync();
        Refuse(Engine.PrepareGrant((long)Math.Ceiling(timeToLive.TotalSeconds), id, out LeaseRequest grant));
        var request = new ProtoBuffer();
        RequestEncoder.LeaseGrant(request, grant.Id, grant.TtlSeconds);
        await ProposeAsync(RequestKind.LeaseGrant, request, null, caller);
        return new LeaseGrant(new LeaseId(grant.Id), TimeSpan.FromSeconds(grant.TtlSeconds));
    }
}
