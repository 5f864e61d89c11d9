using Keelson.Rpc;

namespace Keelson.StoreServer.Serving;

/// <summary>Cancels the call of a client that reads nothing for long, since it holds one of only a few slots.</summary>
internal sealed class ReaderWatch : IAsyncDisposable
{
    private readonly TimeSpan _patience;
    private readonly Timer _timer;

    public ReaderWatch(RpcCall call, TimeSpan patience)
    {
        _patience = patience;
        var stalled = new RpcStatus(
            StatusCode.DeadlineExceeded, $"the client read nothing for {patience}");
        _timer = new Timer(_ => call.Cancel(stalled), null, patience, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The client has read something.</summary>
    public void Reads() => _timer.Change(_patience, Timeout.InfiniteTimeSpan);

    /// <summary>Completes when the timer can no longer cancel the call, whose object may then be reused.</summary>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();
}
