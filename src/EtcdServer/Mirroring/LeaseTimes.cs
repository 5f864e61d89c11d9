namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// How long leases last at the target. The keys of a lease are deleted when the source reports it, so that a lease must
/// not end earlier at the target.
/// </summary>
internal static class LeaseTimes
{
    /// <summary>Longer than a deletion takes from the source to the target.</summary>
    public const long MarginSeconds = 5;

    /// <summary>The time to live to request.</summary>
    /// <param name="granted">What the source granted.</param>
    /// <param name="remaining">What is left of it; −1 if the lease has ended since.</param>
    /// <remarks>
    /// Clients renew a lease after a third of its time. One with less than half of it left is not renewed, and gets
    /// what is left. The others get the full time, because renewing gives them no more than that.
    /// </remarks>
    public static long ToGrant(long granted, long remaining) =>
        remaining >= granted / 2 && remaining > 0 ? granted : Math.Max(remaining, 0) + MarginSeconds;

    /// <summary>Whether the source's lease was renewed, so that the target's has to be.</summary>
    public static bool IsRenewed(long remainingAtSource, long remainingAtTarget) =>
        remainingAtSource > remainingAtTarget;

    /// <summary>The time until the next check of both leases: early enough to renew the target's.</summary>
    public static TimeSpan UntilNextCheck(long remainingAtTarget) =>
        TimeSpan.FromSeconds(Math.Max(remainingAtTarget, 1) / 2.0);
}
