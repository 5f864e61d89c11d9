using System.Threading.Tasks.Sources;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The signal that a watch waits for. Several events before the watch reads cause one wake-up. Only one task may wait.
/// </summary>
internal sealed class WatchSignal(WatchScope scope) : IValueTaskSource
{
    private readonly Lock _lock = new();
    private ManualResetValueTaskSourceCore<bool> _source = new() { RunContinuationsAsynchronously = true };
    private bool _isWaiting;
    private bool _isWoken;

    public WatchScope Scope => scope;

    /// <summary>The port of the client's connection; 0 for a client in this process.</summary>
    public int Port { get; init; }

    /// <summary>Whether its events are sent over a network connection.</summary>
    public bool IsRemote => Port > 0;

    /// <summary>Belongs to <see cref="WatchDeadlines"/>.</summary>
    public long? Due { get; set; }

    public void Wake()
    {
        lock (_lock)
        {
            if (!_isWaiting)
            {
                _isWoken = true;
                return;
            }

            _isWaiting = false;
        }

        _source.SetResult(true);
    }

    /// <summary>Completes on the next wake-up, or at once if there was one since the last wait.</summary>
    public ValueTask WaitAsync()
    {
        lock (_lock)
        {
            if (_isWoken)
            {
                _isWoken = false;
                return ValueTask.CompletedTask;
            }

            _isWaiting = true;
            _source.Reset();
            return new ValueTask(this, _source.Version);
        }
    }

    void IValueTaskSource.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);
}
