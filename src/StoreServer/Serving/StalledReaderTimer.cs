using Keelson.Rpc;

namespace Keelson.StoreServer.Serving;

/// <summary>Cancels the call of a client that reads nothing for long, since it holds one of only a few slots.</summary>
internal sealed class StalledReaderTimer : IAsyncDisposable
{
    private readonly TimeSpan _timeout;
    private readonly Timer _timer;

    public StalledReaderTimer(RpcCall call, TimeSpan timeout)
    {
        _timeout = timeout;
        var stalled = new RpcStatus(
            StatusCode.DeadlineExceeded, $"the client read nothing for {timeout}");
        _timer = new Timer(_ => call.Cancel(stalled), null, timeout, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Restarts the timeout; called when the client has read something.</summary>
    public void Reset() => _timer.Change(_timeout, Timeout.InfiniteTimeSpan);

    /// <summary>Completes when the timer can no longer cancel the call, whose object may then be reused.</summary>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();
}
