using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Caching;

/// <summary>
/// Leases that delete entries some time after they have expired. Entries that expire at nearly the same time share one,
/// because a lease for each would double the writes.
/// </summary>
internal sealed class EntryLeases(CacheContext context)
{
    private const long PeriodMillisecondsMin = 8_192;

    /// <summary>The end of a lease deletes its keys in one batch, which other writes wait for.</summary>
    private const int EntriesMax = 1_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, (Task<LeaseGrant> Grant, int Entries)> _byEnd = [];

    /// <summary>
    /// The end of the lease for a deadline: later by eight seconds, or an eighth of the wait, at most.
    /// </summary>
    public long EndOf(long deadline)
    {
        long wait = deadline - context.Now;
        long period = PeriodMillisecondsMin;
        while (period * 16 <= wait)
        {
            period *= 2;
        }

        return ((deadline / period) + 1) * period;
    }

    public async Task<LeaseId> TakeAsync(long end, CancellationToken cancellation) =>
        (await Share(end).WaitAsync(cancellation)).Id;

    /// <summary>Makes the next caller take a new lease, since the store does not know the present one.</summary>
    public void Forget(long end)
    {
        lock (_gate)
        {
            _byEnd.Remove(end);
        }
    }

    private Task<LeaseGrant> Share(long end)
    {
        lock (_gate)
        {
            if (!_byEnd.TryGetValue(end, out (Task<LeaseGrant> Grant, int Entries) lease)
                || lease.Entries == EntriesMax || lease.Grant is { IsCompleted: true, IsCompletedSuccessfully: false })
            {
                long now = context.Now;
                foreach (long past in _byEnd.Keys.Where(each => each <= now).ToArray())
                {
                    _byEnd.Remove(past);
                }

                // Others wait for this grant too, so the first caller's token must not cancel it.
                var timeToLive = TimeSpan.FromMilliseconds(Math.Max(end - now, 1));
                lease = (context.Store.GrantLeaseAsync(timeToLive, default, context.Stopping).AsTask(), 0);
            }

            _byEnd[end] = (lease.Grant, lease.Entries + 1);
            return lease.Grant;
        }
    }
}
