using Keelson.Client.Events;

namespace Keelson.Client.Elections;

/// <summary>Which lease the candidates compete for, and who this one is. The times are client-go's defaults.</summary>
public sealed record LeaderElectionOptions
{
    /// <summary>The namespace of the lease.</summary>
    public required string Namespace { get; init; }

    /// <summary>The name of the lease, which all candidates must share.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// Names this candidate. No other candidate may have the same identity, not even this program after a restart.
    /// </summary>
    public required string Identity { get; init; }

    /// <summary>Other candidates take over when a leader has not renewed its lease for this long.</summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>A leader that cannot renew its lease for this long gives up, before others take over.</summary>
    public TimeSpan RenewDeadline { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The interval between two attempts to get or renew the lease.</summary>
    public TimeSpan RetryPeriod { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Records changes of leader as events on the lease; null for no events.</summary>
    public EventRecorder? Events { get; init; }

    /// <summary>For a candidate with a member of the store in its process: see <see cref="StoreFollowing"/>.</summary>
    internal Func<StoreTerm> ReadStoreTerm { get; init; } = static () => default;

    /// <exception cref="ArgumentException">A leader could not give up before others take over.</exception>
    internal void Validate()
    {
        Require(LeaseDuration > RenewDeadline, "leaseDuration must be greater than renewDeadline");
        Require(
            RenewDeadline > RetryPeriod * ElectionRules.JitterFactor,
            "renewDeadline must be greater than retryPeriod*JitterFactor");
        Require(LeaseDuration >= TimeSpan.FromSeconds(1), "leaseDuration must be at least one second");
        Require(RetryPeriod > TimeSpan.Zero, "retryPeriod must be greater than zero");
        Require(Identity.Length > 0, "Lock identity is empty");
    }

    private static void Require(bool condition, string error)
    {
        if (!condition)
        {
            throw new ArgumentException(error);
        }
    }
}
