using Keelson.Base;

namespace Keelson.Etcd.Client;

/// <summary>
/// A failed connection, whose error other calls take instead of connecting again. Each attempt costs several
/// exceptions, so hundreds of calls that retry would occupy all processors during an outage. In etcd's client they wait
/// for one connection too (client/v3/options.go: defaultWaitForReady).
/// </summary>
internal sealed class ConnectionFailure(RpcStatus status, TimeProvider time)
{
    private static readonly TimeSpan Pause = RetryDelays.UntilReady;

    private readonly long _timestamp = time.GetTimestamp();
    private bool _isRetried;

    public RpcStatus Status => status;

    /// <summary>
    /// Whether the caller should connect: none during a pause, then one. If that one is slow, the others follow it and
    /// wait for its connection, so that they do not use up their attempts meanwhile.
    /// </summary>
    public bool TryBeginRetry()
    {
        TimeSpan age = time.GetElapsedTime(_timestamp);
        return age >= 2 * Pause || (age >= Pause && !Interlocked.Exchange(ref _isRetried, true));
    }
}
