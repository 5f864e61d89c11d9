namespace Keelson.Store.Host.Threads;

/// <summary>An asynchronous lock that admits callers in order of arrival.</summary>
internal sealed class FifoLock
{
    /// <summary>Completes when the last caller in the queue has released its ticket.</summary>
    private Task _last = Task.CompletedTask;

    /// <summary>Whether no caller holds the lock or waits for it.</summary>
    public bool IsEmpty => Volatile.Read(ref _last).IsCompleted;

    /// <summary>Joins the end of the queue. Disposing the ticket admits the next caller.</summary>
    public LockTicket Join()
    {
        var left = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return new LockTicket(Interlocked.Exchange(ref _last, left.Task), left);
    }

    /// <param name="turn">Completes when all earlier callers have released their tickets.</param>
    /// <param name="left">Completed to admit the next caller.</param>
    internal sealed class LockTicket(Task turn, TaskCompletionSource left) : IDisposable
    {
        public Task Turn => turn;

        public void Dispose()
        {
            if (turn.IsCompleted)
            {
                left.SetResult();
            }
            else
            {
                // This caller stopped waiting before it got the lock. The next one must still wait for earlier ones.
                turn.GetAwaiter().OnCompleted(left.SetResult);
            }
        }
    }
}
