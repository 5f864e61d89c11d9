namespace Keelson.Store.Host.Threads;

/// <summary>An asynchronous lock that admits callers in order of arrival.</summary>
internal sealed class FifoLock
{
    /// <summary>Completes when the last one in the line has left it.</summary>
    private Task _last = Task.CompletedTask;

    /// <summary>Whether nobody is in it.</summary>
    public bool IsEmpty => Volatile.Read(ref _last).IsCompleted;

    /// <summary>Joins the end of the line. Disposing the place admits the next caller.</summary>
    public LockTicket Join()
    {
        var left = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return new LockTicket(Interlocked.Exchange(ref _last, left.Task), left);
    }

    /// <param name="turn">Completes when all who came before have left.</param>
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
                // This caller gave up before its turn. The next one must still wait for those in front.
                turn.GetAwaiter().OnCompleted(left.SetResult);
            }
        }
    }
}
