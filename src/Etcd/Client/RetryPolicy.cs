namespace Keelson.Etcd.Client;

/// <summary>
/// The limits of etcd's clientv3: at most 100 attempts, with a backoff of 25 ms ± 10 % whenever all endpoints were
/// tried.
/// </summary>
internal static class RetryPolicy
{
    public const int TriesMax = 100;
    public const double JitterShare = 0.1;

    /// <summary>As etcd's client (client/v3/options.go: defaultBackoffWaitBetween).</summary>
    public static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(25);

    public static bool MayRetry(RetryRule rule, RpcStatus status, bool wasSent, int tries) =>
        tries < TriesMax
        && status.Code == StatusCode.Unavailable
        && rule switch
        {
            RetryRule.IfUnavailable => true,
            RetryRule.IfNeverSent => !wasSent,
            _ => false,
        };

    /// <summary>
    /// Whether to retry on another server a call that a learner refused. The status code of the refusal differs between
    /// releases.
    /// </summary>
    public static bool MayTryAnother(RetryRule rule, RpcStatus status, int tries, int endpoints) =>
        endpoints > 1
        && tries < TriesMax
        && rule != RetryRule.Never
        && status.Message == EtcdErrors.NotSupportedForLearner.Message;

    /// <summary>The delay before the next attempt; zero until all endpoints were tried.</summary>
    public static TimeSpan Delay(int tries, int endpoints, double random) =>
        tries % endpoints != 0 ? TimeSpan.Zero : Backoff * (1 + (JitterShare * ((2 * random) - 1)));
}
