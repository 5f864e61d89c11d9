using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Extensions;

/// <summary>A lease that is granted on first use, once for all who share it.</summary>
internal sealed class SharedLease
{
    private readonly Lock _gate = new();
    private Task<LeaseGrant>? _grant;
    private int _keys;

    /// <summary>Counts a key.</summary>
    /// <returns>How many there are now.</returns>
    public int Take() => Interlocked.Increment(ref _keys);

    public async ValueTask<LeaseId> GrantAsync(CacheCaller caller, TimeSpan timeToLive)
    {
        Task<LeaseGrant>? grant = Volatile.Read(ref _grant);
        if (grant is not { IsCompletedSuccessfully: true })
        {
            grant = caller.Waits ? GrantBlocking(caller, timeToLive) : StartGrant(caller, timeToLive);
        }

        return (await grant.WaitAsync(caller.Cancellation)).Id;
    }

    /// <summary>
    /// A blocking caller requests a lease itself. It does not wait for a shared grant, which may need its thread, and
    /// no other caller waits for this one: a replicated store may take seconds.
    /// </summary>
    private Task<LeaseGrant> GrantBlocking(CacheCaller caller, TimeSpan timeToLive)
    {
        Task<LeaseGrant> grant = caller.GrantLeaseAsync(timeToLive).AsTask();
        Volatile.Write(ref _grant, grant);
        return grant;
    }

    private Task<LeaseGrant> StartGrant(CacheCaller caller, TimeSpan timeToLive)
    {
        lock (_gate)
        {
            // A failed grant is retried, so that the next caller does not get its error.
            if (_grant is null or { IsCompleted: true, IsCompletedSuccessfully: false })
            {
                _grant = caller.GrantLeaseAsync(timeToLive).AsTask();
            }

            return _grant;
        }
    }
}
