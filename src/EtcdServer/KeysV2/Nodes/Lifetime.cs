namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>When a node expires; the default value stands for never.</summary>
/// <param name="Deadline">In cluster time, which decides.</param>
/// <param name="Expiration">In nanoseconds since 1970, which clients are shown.</param>
internal readonly record struct Lifetime(long Deadline, long Expiration)
{
    private const long NanosecondsPerMillisecond = 1_000_000;
    private const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>
    /// The start of the year 2000. Earlier times come from overflows and mean "never" (etcd 3.5, v2store/store.go:
    /// minExpireTime).
    /// </summary>
    private const long ExpirationMin = 946_684_800 * NanosecondsPerSecond;

    public bool IsPermanent => Expiration == 0;

    /// <summary>A TTL that is too long overflows as it does in etcd.</summary>
    public static Lifetime Of(ulong? seconds, V2Time now)
    {
        if (seconds is null)
        {
            return default;
        }

        long length = unchecked((long)seconds.Value * NanosecondsPerSecond);
        long expiration = unchecked(now.Nanoseconds + length);
        return expiration < ExpirationMin
            ? default
            : new Lifetime(now.ClusterMilliseconds + (length / NanosecondsPerMillisecond), expiration);
    }

    public bool IsExpired(V2Time now) => !IsPermanent && Deadline <= now.ClusterMilliseconds;

    /// <summary>The remaining seconds, rounded up.</summary>
    public long SecondsLeft(V2Time now) =>
        IsPermanent ? 0 : (long)Math.Ceiling((Deadline - now.ClusterMilliseconds) / 1000.0);
}
