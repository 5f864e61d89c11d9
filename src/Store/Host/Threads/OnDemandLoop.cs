namespace Keelson.Store.Host.Threads;

/// <summary>
/// A loop that has a thread only during its steps. A program may have many stores, and most of them are idle at any
/// time.
/// </summary>
/// <remarks>
/// Short steps run on the thread pool. A task that awaits a response frees its thread, which then runs the steps, so a
/// single write needs no other thread.
/// </remarks>
internal sealed class OnDemandLoop : ILoop
{
    private const int Idle = 0;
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
    /// <param name="isLong">Whether a step may take too long to run on the thread pool.</param>
    public OnDemandLoop(Func<TimeSpan> step, Action<Exception> failed, bool isLong = false)
    {
        _step = step;
        _failed = failed;
        _isLong = isLong;
    }

    /// <summary>
    /// Runs the first step on this thread, since it rarely has work. That step also covers earlier wake-ups.
    /// </summary>
    public void Start() => RunOnce();

    public void StartAsleep() => Sleep(Timeout.InfiniteTimeSpan);

    public void StartAsleep(TimeSpan sleep) => Sleep(sleep);

    public void Wake()
    {
        // A full fence. If a step is running, it finds Woken when it ends, and queues another one.
        if (Interlocked.Exchange(ref _state, Woken) == Idle)
        {
            Queue();
        }
    }

    public void StepInline()
    {
        if (Interlocked.Exchange(ref _state, Woken) == Idle)
        {
            RunOnce();
        }
    }

    /// <summary>Ends the loop after the current step and waits for it.</summary>
    public void Dispose()
    {
        _isStopping = true;
        if (Interlocked.Exchange(ref _state, Woken) != Idle)
        {
            _ended.WaitUntilSet();
        }

        _timer?.Dispose();
    }

    /// <summary>The step that was due, on any thread.</summary>
    public void RunOnce()
    {
        // Set Running before reading _isStopping. A later stop then sets Woken, and the next run sees it.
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
            Sleep(_step());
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

    private void Sleep(TimeSpan sleep)
    {
        if (sleep > TimeSpan.Zero)
        {
            _timer ??= CreateTimer();
            _timer.Change(sleep, Timeout.InfiniteTimeSpan);
        }

        if (sleep == TimeSpan.Zero || Interlocked.CompareExchange(ref _state, Idle, Running) != Running)
        {
            Queue();
        }
    }

    /// <summary>
    /// Creates the timer without the current execution context. That may be a caller's, whose values would then live as
    /// long as the store.
    /// </summary>
    private Timer CreateTimer()
    {
        using (ExecutionContext.SuppressFlow())
        {
            return new Timer(
                static loop => ((OnDemandLoop)loop!).StepOnTimer(), this, Timeout.Infinite, Timeout.Infinite);
        }
    }

    /// <summary>
    /// Runs a timed step. A timer already calls on a pool thread, and nobody waits for this step. Queuing it would
    /// start <c>StarvationMonitor</c>, which costs more than the rest of an idle store with a lease.
    /// </summary>
    private void StepOnTimer()
    {
        if (_isLong)
        {
            Wake();
            return;
        }

        NextOnThread.Expect();
        StepInline();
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
