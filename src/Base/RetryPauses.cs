namespace Keelson.Base;

/// <summary>
/// How long a loop waits before it tries again, by the reason for which it does. Pauses that grow are a
/// <see cref="GrowingPause"/>. One that etcd or Kubernetes prescribes stands where it is used, with its source.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RetryPauses
{
    /// <summary>
    /// The store or another member was not ready, as at a start or during an election. That passes soon, and the
    /// caller is held up meanwhile.
    /// </summary>
    public static TimeSpan UntilReady => TimeSpan.FromMilliseconds(100);

    /// <summary>Work in the background failed. A failure that repeats must not fill the log or a processor.</summary>
    public static TimeSpan AfterFailure => TimeSpan.FromSeconds(1);

    /// <summary>A listener could not accept. Without free file descriptors it fails again at once.</summary>
    public static TimeSpan AfterFailedAccept => TimeSpan.FromMilliseconds(100);
}
