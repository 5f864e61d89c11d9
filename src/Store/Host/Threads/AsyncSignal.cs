using System.Threading.Tasks.Sources;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// Wakes one consumer. A signal before the wait is remembered, and several count as one. A wait returns true, or false
/// after <see cref="End"/>. Waiting allocates nothing, since thousands of streams wait at the same time.
/// </summary>
internal sealed class AsyncSignal : IValueTaskSource<bool>
{
    private readonly Lock _lock = new();

    private ManualResetValueTaskSourceCore<bool> _source;
    private CancellationTokenRegistration _registration;
    private bool _set;
    private bool _waiting;
    private volatile bool _ended;

    /// <summary>Whether all further waits return false.</summary>
    public bool HasEnded => _ended;

    /// <param name="runsInline">
    /// Whether the consumer may continue on this thread; false if the thread has other work.
    /// </param>
    public void Set(bool runsInline = false)
    {
        lock (_lock)
        {
            if (!_waiting)
            {
                _set = true;
                return;
            }

            _waiting = false;
        }

        _source.RunContinuationsAsynchronously = !runsInline;
        _source.SetResult(true);
    }

    /// <summary>Wakes the consumer for the last time.</summary>
    public void End()
    {
        _ended = true;
        Set();
    }

    /// <summary>One waiter at a time.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken cancellation)
    {
        short version;
        lock (_lock)
        {
            if (_set)
            {
                _set = false;
                return new ValueTask<bool>(!_ended);
            }

            _source.Reset();
            version = _source.Version;
            _waiting = true;
        }

        if (cancellation.CanBeCanceled)
        {
            _registration = cancellation.UnsafeRegister(static state => ((AsyncSignal)state!).Cancel(), this);
        }

        return new ValueTask<bool>(this, version);
    }

    public bool GetResult(short token)
    {
        _registration.Dispose();
        _registration = default;
        return _source.GetResult(token) && !_ended;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _source.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    private void Cancel()
    {
        lock (_lock)
        {
            if (!_waiting)
            {
                return;
            }

            _waiting = false;
        }

        _source.RunContinuationsAsynchronously = true;
        _source.SetException(new OperationCanceledException());
    }
}
