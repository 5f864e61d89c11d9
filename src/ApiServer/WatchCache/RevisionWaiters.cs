namespace Keelson.ApiServer.WatchCache;

/// <summary>Callers that wait for the watch cache to reach a revision.</summary>
internal sealed class RevisionWaiters(TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly PriorityQueue<TaskCompletionSource<bool>, long> _waiting = new();

    /// <summary>How many callers wait.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count;
            }
        }
    }

    /// <summary>False after the timeout.</summary>
    /// <param name="revision">The revision to wait for.</param>
    /// <param name="reached">
    /// Returns the present revision. It is read again after the caller was registered, so that no release is missed.
    /// </param>
    public async ValueTask<bool> WaitAsync(
        Revision revision, Func<Revision> reached, TimeSpan timeout, CancellationToken cancellation)
    {
        var waiter = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _waiting.Enqueue(waiter, revision.Value);
        }

        Release(reached());
        // Unlike Task.WaitAsync, this does not pass through the thread pool, which a simulation cannot control.
        await using ITimer timer = time.CreateTimer(
            _ => waiter.TrySetResult(false), null, timeout, Timeout.InfiniteTimeSpan);
        await using CancellationTokenRegistration ending =
            cancellation.Register(() => waiter.TrySetCanceled(cancellation));
        bool isReached = false;
        try
        {
            isReached = await waiter.Task;
            return isReached;
        }
        finally
        {
            if (!isReached)
            {
                Remove(waiter);
            }
        }
    }

    public void Release(Revision reached)
    {
        lock (_lock)
        {
            while (_waiting.TryPeek(out var waiter, out long revision) && revision <= reached.Value)
            {
                _waiting.Dequeue();
                waiter.TrySetResult(true);
            }
        }
    }

    /// <summary>The revision may never come, for example after the store was restored from a backup.</summary>
    private void Remove(TaskCompletionSource<bool> waiter)
    {
        lock (_lock)
        {
            _waiting.Remove(waiter, out _, out _);
        }
    }
}
