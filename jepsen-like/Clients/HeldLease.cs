namespace Keelson.Chaos.Clients;

/// <summary>A lease that a client had, with one key.</summary>
internal sealed record HeldLease(string Key, TimeSpan TimeToLive)
{
    /// <summary>
    /// When the last acknowledged renewal was sent (Stopwatch ticks). The lease must live for at least its TTL from
    /// then.
    /// </summary>
    public long RenewedAt { get; set; }
}
