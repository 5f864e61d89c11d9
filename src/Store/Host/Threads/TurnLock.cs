namespace Keelson.Store.Host.Threads;

/// <summary>
/// An asynchronous lock that admits callers in order of arrival. Unlike <see cref="FifoLock"/> it also does while
/// callers block every thread of the pool.
/// </summary>
internal sealed class TurnLock
{
    private readonly Lock _lock = new();
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private bool _isHeld;

    public bool IsHeld => Volatile.Read(ref _isHeld);

    /// <summary>Completes when the caller holds the lock; at once if nobody does.</summary>
    public async ValueTask EnterAsync(CancellationToken cancellation)
    {
        TaskCompletionSource turn;
        lock (_lock)
        {
            if (!_isHeld)
            {
                _isHeld = true;
                return;
            }

            // A caller on a task scheduler of its own, as in a simulation, needs no thread of the pool.
            turn = new TaskCompletionSource(TaskScheduler.Current == TaskScheduler.Default
                ? TaskCreationOptions.None
                : TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(turn);
        }

        using CancellationTokenRegistration leaving =
            cancellation.Register(() => turn.TrySetCanceled(cancellation));
        await turn.Task;
    }

    public void Exit()
    {
        TaskCompletionSource? next;
        lock (_lock)
        {
            _isHeld = _waiting.TryDequeue(out next);
        }

        if (next?.Task.CreationOptions == TaskCreationOptions.RunContinuationsAsynchronously)
        {
            Admit(next);
        }
        else if (next is not null)
        {
            PooledSteps.AddTurn(() => Admit(next));
        }
    }

    private void Admit(TaskCompletionSource caller)
    {
        if (!caller.TrySetResult())
        {
            // This caller has stopped waiting.
            Exit();
        }
    }
}
