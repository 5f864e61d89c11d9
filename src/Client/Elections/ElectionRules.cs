using Keelson.Objects.CoordinationV1;

namespace Keelson.Client.Elections;

/// <summary>
/// What a candidate writes into a lease, and when (client-go, tools/leaderelection/leaderelection.go).
/// </summary>
internal static class ElectionRules
{
    /// <summary>
    /// Candidates wait for up to this much longer than the retry period, so that they do not all come at once.
    /// </summary>
    public const double JitterFactor = 1.2;

    /// <summary>The lease as a candidate takes or renews it.</summary>
    /// <param name="before">Null if there is none yet.</param>
    /// <param name="options">Who the candidate is.</param>
    /// <param name="now">The time to write.</param>
    public static LeaseSpec Hold(LeaseSpec? before, LeaderElectionOptions options, DateTimeOffset now)
    {
        bool isRenewal = before?.HolderIdentity == options.Identity;
        int transitions = before?.LeaseTransitions ?? 0;
        return new LeaseSpec
        {
            HolderIdentity = options.Identity,
            LeaseDurationSeconds = (int)options.LeaseDuration.TotalSeconds,
            AcquireTime = isRenewal ? before!.AcquireTime : now,
            RenewTime = now,
            LeaseTransitions = before is null || isRenewal ? transitions : transitions + 1,
        };
    }

    /// <summary>The lease as a leader leaves it behind: free for the next one.</summary>
    public static LeaseSpec Release(LeaseSpec before, DateTimeOffset now) => new()
    {
        HolderIdentity = "",
        LeaseDurationSeconds = 1,
        AcquireTime = now,
        RenewTime = now,
        LeaseTransitions = before.LeaseTransitions,
    };
}
