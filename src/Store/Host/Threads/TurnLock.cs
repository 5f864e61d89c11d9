using System.Threading.Tasks.Sources;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// An asynchronous lock that admits callers in order of arrival. Unlike <see cref="FifoLock"/> it also does while
/// callers block every thread of the pool.
/// </summary>
internal sealed class TurnLock
{
    private readonly Lock _lock = new();
    private readonly Queue<TurnWaiter> _waiting = [];
    private bool _isHeld;

    public bool IsHeld => Volatile.Read(ref _isHeld);

    /// <summary>Await it directly, and call <see cref="Exit"/> once it has succeeded.</summary>
    public ValueTask EnterAsync(CancellationToken cancellation)
    {
        TurnWaiter waiter;
        lock (_lock)
        {
            if (!_isHeld)
            {
                _isHeld = true;
                return default;
            }

            _waiting.Enqueue(waiter = new TurnWaiter(cancellation));
        }

        waiter.Begin();
        return new ValueTask(waiter, token: 0);
    }

    public void Exit()
    {
        while (true)
        {
            TurnWaiter? next;
            lock (_lock)
            {
                _isHeld = _waiting.TryDequeue(out next);
            }

            if (next is null || next.TryEnd(ValueTaskSourceStatus.Succeeded))
            {
                return;
            }
        }
    }

    /// <summary>
    /// A task that completes just as it is awaited continues on the pool. The caller would then hold the lock until a
    /// thread is free, while all threads wait for the lock.
    /// </summary>
    private sealed class TurnWaiter(CancellationToken cancellation) : IValueTaskSource
    {
        private readonly Lock _lock = new();
        private readonly TaskScheduler _scheduler = TaskScheduler.Current;
        private CancellationTokenRegistration _leaving;
        private volatile ValueTaskSourceStatus _status;
        private Action? _resume;

        public void Begin() => _leaving = cancellation.Register(() => TryEnd(ValueTaskSourceStatus.Canceled));

        /// <returns>False if the wait has ended before.</returns>
        public bool TryEnd(ValueTaskSourceStatus status)
        {
            Action? resume;
            lock (_lock)
            {
                if (_status != ValueTaskSourceStatus.Pending)
                {
                    return false;
                }

                (_status, resume) = (status, _resume);
            }

            if (resume is not null)
            {
                Schedule(resume);
            }

            return true;
        }

        public ValueTaskSourceStatus GetStatus(short token) => _status;

        public void GetResult(short token)
        {
            _leaving.Unregister();
            if (_status == ValueTaskSourceStatus.Canceled)
            {
                throw new OperationCanceledException(cancellation);
            }
        }

        public void OnCompleted(
            Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
        {
            void Resume() => continuation(state);
            lock (_lock)
            {
                if (_status == ValueTaskSourceStatus.Pending)
                {
                    _resume = Resume;
                    return;
                }
            }

            Schedule(Resume);
        }

        /// <summary>A caller on a task scheduler of its own, as in a simulation, stays there.</summary>
        private void Schedule(Action resume)
        {
            if (_scheduler == TaskScheduler.Default)
            {
                PooledSteps.AddTurn(resume);
            }
            else
            {
                _ = Task.Factory.StartNew(resume, CancellationToken.None, TaskCreationOptions.None, _scheduler);
            }
        }
    }
}
