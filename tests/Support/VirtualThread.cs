namespace Keelson.Support;

/// <summary>
/// Runs tasks one at a time on the caller's thread, in an order that is always the same. When none is ready, time moves
/// on to the next timer. Code that leaves for the thread pool is found out.
/// </summary>
public sealed class VirtualThread : TaskScheduler
{
    private readonly Queue<Task> _ready = new();
    private readonly int _thread = Environment.CurrentManagedThreadId;

    private VirtualThread()
    {
    }

    /// <summary>Runs a test to its end.</summary>
    public static void Run(Func<VirtualTime, Task> test)
    {
        // The test runner's context would take the continuations to other threads.
        SynchronizationContext? outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            new VirtualThread().Run(new VirtualTime(), test);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }
    }

    /// <summary>Waits for a task without blocking the only thread, as an assertion would.</summary>
    /// <returns>Null if it succeeded.</returns>
    public static async Task<Exception?> CatchAsync(Task task)
    {
        try
        {
            await task;
            return null;
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    protected override IEnumerable<Task> GetScheduledTasks() => _ready;

    protected override void QueueTask(Task task)
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            throw new InvalidOperationException("something ran on another thread");
        }

        _ready.Enqueue(task);
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    private void Run(VirtualTime time, Func<VirtualTime, Task> test)
    {
        Task run = Task.Factory.StartNew(() => test(time), CancellationToken.None, TaskCreationOptions.None, this)
            .Unwrap();
        while (!run.IsCompleted)
        {
            if (_ready.TryDequeue(out Task? next))
            {
                TryExecuteTask(next);
            }
            else if (!time.RunNextTimer() || time.Passed > TimeSpan.FromDays(1000))
            {
                throw new InvalidOperationException("the test waits for something that never comes");
            }
        }

        run.GetAwaiter().GetResult();
    }
}
