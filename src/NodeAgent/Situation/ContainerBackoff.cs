namespace Keelson.NodeAgent.Situation;

/// <summary>
/// Exponential backoff between attempts: 10 s, doubled up to 5 min, forgotten after 10 min without a failure
/// (client-go, util/flowcontrol/backoff.go; kubernetes, pkg/kubelet/kubelet.go: MaxCrashLoopBackOff).
/// </summary>
/// <param name="Delay">The delay after the next failure; zero before the first.</param>
/// <param name="Since">When the delay was set.</param>
internal readonly record struct ContainerBackoff(TimeSpan Delay, DateTimeOffset Since)
{
    public static readonly TimeSpan Initial = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan Max = TimeSpan.FromMinutes(5);

    /// <summary>When to try again after a failure; null for at once.</summary>
    public DateTimeOffset? RetryAt(DateTimeOffset failure, DateTimeOffset now) =>
        Delay > TimeSpan.Zero && now - Since <= 2 * Max && now < failure + Delay ? failure + Delay : null;

    /// <summary>The backoff after a failure that is followed by another attempt now.</summary>
    public ContainerBackoff Next(DateTimeOffset failure, DateTimeOffset now) =>
        Delay == TimeSpan.Zero || failure - Since > 2 * Max
            ? new ContainerBackoff(Initial, now)
            : new ContainerBackoff(Delay * 2 < Max ? Delay * 2 : Max, now);
}
