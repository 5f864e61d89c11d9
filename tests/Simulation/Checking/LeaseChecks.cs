namespace Keelson.Simulation.Checking;

/// <summary>
/// Checks that leases never expire early, that they expire in time, and only once. The log's model
/// (<see cref="LogOrder"/>) checks that all keys of a lease, and no others, are deleted at one revision.
/// </summary>
/// <param name="DriftPerMillion">Maximum deviation of any clock from virtual time.</param>
/// <param name="LateMicroseconds">
/// How late an expiry may be while there is a leader: the longest pause in cluster time, and the time to commit a
/// batch.
/// </param>
internal sealed record LeaseChecks(long DriftPerMillion, long LateMicroseconds)
{
    private const long MicrosecondsPerSecond = 1_000_000;
    private const long Million = 1_000_000;
    private const long TtlSecondsMax = 1_000_000;

    /// <summary>Deadlines are rounded to milliseconds, so a lease may expire up to a millisecond early.</summary>
    private const long ResolutionMicroseconds = 1000;

    /// <summary>Describes an error; null if there is none.</summary>
    /// <param name="now">Virtual time at the end of the run.</param>
    /// <param name="standstill">Total time without a leader or a running store, in microseconds.</param>
    public string? Check(LeaseSpan lease, long now, long standstill) =>
        Once(lease) ?? NeverEarly(lease) ?? NotLate(lease, now, standstill);

    public string? Once(LeaseSpan lease) =>
        lease.Ended.Count > 1 ? $"lease {lease.Id} ended {lease.Ended.Count} times" : null;

    /// <summary>The time to live begins no earlier than the last renewal was requested.</summary>
    public string? NeverEarly(LeaseSpan lease)
    {
        long renewed = lease.Renewals.Select(each => each.Asked).DefaultIfEmpty(0).Max();
        long least = (Ttl(lease) - ResolutionMicroseconds) * Million / (Million + DriftPerMillion);
        return lease.Ended.Any(end => end < renewed + least)
            ? $"{Describe(lease)} ended early, at {lease.Ended[0]}"
            : null;
    }

    public string? NotLate(LeaseSpan lease, long now, long standstill)
    {
        long end = lease.IsRevoked ? 0 : lease.Ended.Count == 0 ? now : lease.Ended[0];
        long renewed = lease.Renewals.Select(each => each.Done).DefaultIfEmpty(now).Max();
        long latest = renewed + (Ttl(lease) * (Million + DriftPerMillion) / Million) + LateMicroseconds + standstill;
        return end > latest ? $"{Describe(lease)} is late: {end} instead of {latest}" : null;
    }

    private static string Describe(LeaseSpan lease) =>
        $"lease {lease.Id} of {lease.TtlSeconds} s, renewed {string.Join(' ', lease.Renewals)},";

    /// <summary>Longer times to live would overflow, and no run lasts that long.</summary>
    private static long Ttl(LeaseSpan lease) => Math.Min(lease.TtlSeconds, TtlSecondsMax) * MicrosecondsPerSecond;
}
