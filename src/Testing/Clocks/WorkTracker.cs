namespace Keelson.Testing.Clocks;

/// <summary>Runs tasks on the thread pool, and knows when none is queued, running, or waiting for a response.</summary>
internal sealed class WorkTracker : TaskScheduler
{
    /// <summary>Work that takes longer may be waiting for the clock or the test, so it stops counting.</summary>
    public static readonly TimeSpan HoldMax = TimeSpan.FromSeconds(10);

    [ThreadStatic]
    private static WorkTracker? _running;

    private readonly Lock _lock = new();
    private TaskCompletionSource? _idle;
    private int _count;

    public Task WaitUntilIdleAsync(CancellationToken cancellation)
    {
        lock (_lock)
        {
            return _count == 0
                ? Task.CompletedTask
                : (_idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task.WaitAsync(cancellation);
        }
    }

    /// <summary>Counts as work until it is disposed.</summary>
    public IDisposable Hold() => new WorkHold(this);

    protected override void QueueTask(Task task)
    {
        Add(1);
        ThreadPool.UnsafeQueueUserWorkItem(Run, task, preferLocal: false);
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        _running == this && TryExecuteTask(task);

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private void Run(Task task)
    {
        _running = this;
        TryExecuteTask(task);
        _running = null;
        Add(-1);
    }

    private void Add(int count)
    {
        lock (_lock)
        {
            _count += count;
            if (_count == 0)
            {
                _idle?.SetResult();
                _idle = null;
            }
        }
    }

    private sealed class WorkHold : IDisposable
    {
        private readonly ITimer _limit;
        private WorkTracker? _tracker;

        public WorkHold(WorkTracker tracker)
        {
            _tracker = tracker;
            tracker.Add(1);
            _limit = TimeProvider.System.CreateTimer(_ => Release(), null, HoldMax, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _limit.Dispose();
            Release();
        }

        private void Release() => Interlocked.Exchange(ref _tracker, null)?.Add(-1);
    }
}
