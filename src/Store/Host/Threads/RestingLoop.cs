namespace Keelson.Store.Host.Threads;

/// <summary>
/// A loop that has a thread only during its steps. A program may have many stores, and most of them are idle at any
/// time.
/// </summary>
/// <remarks>
/// Short steps run on the thread pool. The thread of a task that awaits an answer is free, so it makes the steps
/// itself, and a single write needs no other thread.
/// </remarks>
internal sealed class RestingLoop : ILoop
{
    private const int Resting = 0;
    private const int Running = 1;
    private const int Woken = 2;

    private readonly Func<TimeSpan> _step;
    private readonly Action<Exception> _failed;
    private readonly bool _isLong;
    private readonly ThreadSignal _ended = new();
    private Timer? _timer;
    private volatile bool _isStopping;

    // A wake-up before the start is remembered.
    private int _state = Running;

    /// <param name="step">See <see cref="IEngineThreads.CreateLoop"/>.</param>
    /// <param name="failed">Called with what a step threw; the loop has ended then.</param>
    /// <param name="isLong">Whether a step may take long, which the thread pool should not.</param>
    public RestingLoop(Func<TimeSpan> step, Action<Exception> failed, bool isLong = false)
    {
        _step = step;
        _failed = failed;
        _isLong = isLong;
    }

    /// <summary>
    /// Makes the first step on this thread, since it rarely finds something to do. It answers earlier wake-ups.
    /// </summary>
    public void Start() => RunOnce();

    public void StartAsleep() => Rest(Timeout.InfiniteTimeSpan);

    public void Wake()
    {
        // A full fence. If a step is running, it finds Woken when it ends, and queues another one.
        if (Interlocked.Exchange(ref _state, Woken) == Resting)
        {
            Queue();
        }
    }

    public void StepHere()
    {
        if (Interlocked.Exchange(ref _state, Woken) == Resting)
        {
            RunOnce();
        }
    }

    /// <summary>Ends the loop after the current step and waits for it.</summary>
    public void Dispose()
    {
        _isStopping = true;
        if (Interlocked.Exchange(ref _state, Woken) != Resting)
        {
            _ended.WaitUntilSet();
        }

        _timer?.Dispose();
    }

    /// <summary>The step that was due, on any thread.</summary>
    public void RunOnce()
    {
        // In this order: a stop that comes after the look at _isStopping is seen as a wake-up when the step ends.
        Interlocked.Exchange(ref _state, Running);
        if (_isStopping)
        {
            _ended.Set();
            return;
        }

        Step();
    }

    private void Step()
    {
        try
        {
            Rest(_step());
        }
        catch (Exception exception)
        {
            try
            {
                _failed(exception);
            }
            finally
            {
                _ended.Set();
            }
        }
    }

    private void Rest(TimeSpan sleep)
    {
        if (sleep > TimeSpan.Zero)
        {
            _timer ??= CreateTimer();
            _timer.Change(sleep, Timeout.InfiniteTimeSpan);
        }

        if (sleep == TimeSpan.Zero || Interlocked.CompareExchange(ref _state, Resting, Running) != Running)
        {
            Queue();
        }
    }

    /// <summary>
    /// A timer keeps the execution context in which it is made. This may be the thread of a caller, whose values would
    /// live as long as the store.
    /// </summary>
    private Timer CreateTimer()
    {
        using (ExecutionContext.SuppressFlow())
        {
            return new Timer(
                static loop => ((RestingLoop)loop!).StepInTime(), this, Timeout.Infinite, Timeout.Infinite);
        }
    }

    /// <summary>
    /// Nobody waits for this step, and a timer calls on a thread of the pool. To queue it would start the watch over
    /// the pool, which costs more than an idle store that has a lease.
    /// </summary>
    private void StepInTime()
    {
        if (_isLong)
        {
            Wake();
            return;
        }

        NextOnThread.Expect();
        StepHere();
        NextOnThread.Run();
    }

    private void Queue()
    {
        if (_isLong)
        {
            LoopWorkers.Run(RunOnce);
            return;
        }

        PooledSteps.Add(this);
    }
}
