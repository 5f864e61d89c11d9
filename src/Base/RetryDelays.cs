namespace Keelson.Base;

/// <summary>
/// How long a loop waits before it retries or polls, by reason. A delay that etcd or Kubernetes prescribes, or that has
/// a reason of its own, is defined where it is used, with that source or reason.
/// </summary>
internal static class RetryDelays
{
    /// <summary>Another thread of this process has to finish a short step.</summary>
    public static TimeSpan UntilThreadActs => TimeSpan.FromMilliseconds(5);

    /// <summary>A client's request waits for a leader, or for a member to apply the log.</summary>
    public static TimeSpan WithinRequest => TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The store or another member was not ready, as at a start or during an election. That passes soon, and the caller
    /// is held up meanwhile.
    /// </summary>
    public static TimeSpan UntilReady => TimeSpan.FromMilliseconds(100);

    /// <summary>Another machine or a person has to act first, which may take minutes.</summary>
    public static TimeSpan UntilOthersAct => TimeSpan.FromMilliseconds(250);

    /// <summary>Background work failed. A repeating failure must not flood the log or occupy a processor.</summary>
    public static TimeSpan AfterFailure => TimeSpan.FromSeconds(1);

    /// <summary>Work failed for a cause that seldom passes at once: a cloud, a driver, a missing object.</summary>
    public static TimeSpan AfterLastingFailure => TimeSpan.FromSeconds(5);

    /// <summary>A failure may pass soon or last.</summary>
    public static ExponentialBackoff Growing { get; } = new(UntilReady, AfterLastingFailure);

    /// <summary>A controller waits for something that no watch would tell it of.</summary>
    public static TimeSpan WithoutEvent => TimeSpan.FromSeconds(30);

    /// <summary>A listener could not accept. Without free file descriptors it fails again at once.</summary>
    public static TimeSpan AfterFailedAccept => TimeSpan.FromMilliseconds(100);
}
