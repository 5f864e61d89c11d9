namespace Keelson.Base;

/// <summary>
/// How long a loop waits before it retries, by reason. For backoff see <see cref="ExponentialBackoff"/>. A delay that
/// etcd or Kubernetes prescribes is defined where it is used, with its source.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RetryDelays
{
    /// <summary>
    /// The store or another member was not ready, as at a start or during an election. That passes soon, and the caller
    /// is held up meanwhile.
    /// </summary>
    public static TimeSpan UntilReady => TimeSpan.FromMilliseconds(100);

    /// <summary>Background work failed. A repeating failure must not flood the log or occupy a processor.</summary>
    public static TimeSpan AfterFailure => TimeSpan.FromSeconds(1);

    /// <summary>A listener could not accept. Without free file descriptors it fails again at once.</summary>
    public static TimeSpan AfterFailedAccept => TimeSpan.FromMilliseconds(100);
}
