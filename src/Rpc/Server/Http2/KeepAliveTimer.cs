namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// Pings a client that has sent nothing for long, and disconnects it if it does not respond. Also closes a connection
/// that has had no requests for the idle timeout.
/// </summary>
internal sealed class KeepAliveTimer : IAsyncDisposable
{
    private readonly HttpServerOptions _options;
    private readonly FrameSender _sender;
    private readonly Action _close;
    private readonly ITimer _timer;
    private long _lastReadAt = Environment.TickCount64;
    private bool _isPinged;

    /// <param name="sender">Sends the pings, and knows whether there are requests.</param>
    /// <param name="close">Closes the connection.</param>
    public KeepAliveTimer(HttpServerOptions options, FrameSender sender, Action close)
    {
        _options = options;
        _sender = sender;
        _close = close;
        _timer = options.Time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Wait(Shorter(options.KeepAliveInterval, options.IdleTimeout));
    }

    /// <summary>Called when the client has sent anything.</summary>
    public void MarkActive() => _lastReadAt = Environment.TickCount64;

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private void Check()
    {
        var silent = TimeSpan.FromMilliseconds(Environment.TickCount64 - _lastReadAt);
        bool isIdle = _sender.OpenStreams == 0;
        if (isIdle && silent >= _options.IdleTimeout)
        {
            _close();
        }
        else if (silent < _options.KeepAliveInterval)
        {
            _isPinged = false;
            TimeSpan untilIdle = isIdle ? _options.IdleTimeout - silent : _options.IdleTimeout;
            Wait(Shorter(_options.KeepAliveInterval - silent, untilIdle));
        }
        else if (_isPinged)
        {
            _close();
        }
        else
        {
            _isPinged = true;
            _sender.Write(FrameType.Ping, FrameFlags.None, 0, stackalloc byte[sizeof(long)]);
            Wait(_options.KeepAliveTimeout);
        }
    }

    /// <summary>Caps the delay at a timer's maximum; the check then sets the timer again.</summary>
    private void Wait(TimeSpan time) =>
        _timer.Change(Shorter(time, TimeSpan.FromMilliseconds(int.MaxValue)), Timeout.InfiniteTimeSpan);
}
