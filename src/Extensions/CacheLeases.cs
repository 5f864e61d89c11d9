using System.Collections.Concurrent;
using Keelson.Base.Identity;

namespace Keelson.Extensions;

/// <summary>
/// Leases that delete entries of the cache some time after they expired. Entries that expire at nearly the same time
/// share one, because a lease for each would cost as much as the entry.
/// </summary>
internal sealed class CacheLeases
{
    private const long PeriodMin = 8_192;

    /// <summary>A hundred years; a store refuses leases that are longer than 285.</summary>
    private const long WaitMax = 100L * 365 * 24 * 3_600_000;

    /// <summary>The end of a lease deletes its keys in one batch, which other writes wait for.</summary>
    private const int KeysMax = 1_000;

    private readonly ConcurrentDictionary<long, SharedLease> _leases = new();

    /// <summary>A lease that ends after a given time, but not much later; none if that time is too far away.</summary>
    /// <param name="deadline">The time, in milliseconds since 1970.</param>
    public async ValueTask<LeaseId> TakeAsync(CacheCaller caller, long deadline, long now)
    {
        if (deadline - now > WaitMax)
        {
            return default;
        }

        long end = EndOf(deadline, now);
        SharedLease lease = _leases.GetOrAdd(end, static _ => new SharedLease());
        int keys = lease.Take();
        if (keys == 1)
        {
            Forget(now);
        }

        if (keys > KeysMax)
        {
            _leases.TryUpdate(end, new SharedLease(), lease);
            return await TakeAsync(caller, deadline, now);
        }

        return await lease.GrantAsync(caller, TimeSpan.FromMilliseconds(end - now));
    }

    /// <summary>Makes the next caller use other leases: the store may not know the old ones any more.</summary>
    public void Forget() => _leases.Clear();

    /// <summary>
    /// The end of the lease that serves a deadline: later by at most an eighth of the time until then.
    /// </summary>
    internal static long EndOf(long deadline, long now)
    {
        long period = PeriodMin;
        while (period * 16 <= deadline - now)
        {
            period *= 2;
        }

        return ((deadline / period) + 1) * period;
    }

    private void Forget(long now)
    {
        foreach (long end in _leases.Keys.Where(end => end <= now))
        {
            _leases.TryRemove(end, out _);
        }
    }
}
