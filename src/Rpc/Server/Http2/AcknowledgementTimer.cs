namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// Limits how long a ping's acknowledgement waits to be sent with a response. Without a quorum a response takes
/// seconds, and a client whose ping is not acknowledged closes its connection.
/// </summary>
internal sealed class AcknowledgementTimer(FrameSender sender, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(100);

    private ITimer? _timer;
    private int _isRunning;

    /// <summary>A running timer is left alone: restarting it for each ping costs more than an early send.</summary>
    public void Start()
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            _timer ??= time.CreateTimer(_ => Elapse(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(DelayMax, Timeout.InfiniteTimeSpan);
        }
    }

    public ValueTask DisposeAsync() => _timer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private void Elapse()
    {
        Interlocked.Exchange(ref _isRunning, 0);
        sender.StopPostponing();
    }
}
