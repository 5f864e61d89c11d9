using System.Diagnostics;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// A thread that runs a step until there is no more work, then sleeps until it is woken or the returned time has
/// passed. The step does not depend on the thread: another one that brings work may run it at once
/// (<see cref="StepInline"/>), and so may the simulator.
/// </summary>
/// <remarks>
/// The thread that finds the loop idle when it wakes it is responsible for the next step: it runs the step itself, or
/// signals the loop's thread.
/// </remarks>
internal sealed class LoopThread : ILoop, IThreadPoolWorkItem
{
    private const int Idle = 0;

    /// <summary>A step is running. If <see cref="Woken"/> is set too, another one must follow.</summary>
    private const int Running = 1;
    private const int Woken = 2;

    /// <summary>After this many steps a borrowed thread hands the loop back to the loop's own thread.</summary>
    private const int BorrowedStepsMax = 4;

    /// <summary>How late a timed step may begin. It saves waking the loop's thread only to shorten its sleep.</summary>
    private static readonly long TimerSlack = Stopwatch.Frequency / 1000;

    private readonly Func<TimeSpan> _step;
    private readonly Action<Exception> _failed;
    private readonly Thread _thread;
    private readonly ThreadSignal _signal = new();
    private int _state;
    private long _due = long.MaxValue;
    private long _sleepsUntil = long.MaxValue;
    private int _runner;
    private volatile bool _stopping;

    /// <param name="name">Shown by debuggers and dumps.</param>
    /// <param name="step">
    /// Does a piece of work and returns how long to sleep unless woken: zero to run again at once, Timeout.Infinite to
    /// sleep until woken.
    /// </param>
    /// <param name="failed">
    /// Called with the exception of a step, on that step's thread. The loop has ended by then.
    /// </param>
    public LoopThread(string name, Func<TimeSpan> step, Action<Exception> failed)
    {
        _step = step;
        _failed = failed;
        _thread = new Thread(Run) { Name = name, IsBackground = true };
    }

    /// <summary>Lends threads to <see cref="StepSoon"/>; optional.</summary>
    public INetworkThreads? Network { get; init; }

    public void Start()
    {
        Wake();
        // Without the execution context of whoever opens the store: it would live as long as the thread.
        _thread.UnsafeStart();
    }

    public void Wake()
    {
        if (TryWake())
        {
            _signal.Set();
        }
    }

    public void StepInline()
    {
        if (TryWake())
        {
            Step(isBorrowed: true);
            if (Volatile.Read(ref _due) < Volatile.Read(ref _sleepsUntil) - TimerSlack)
            {
                Wake();
            }
        }
    }

    /// <remarks>
    /// The loop stays idle until then, so other threads can still wake it and need not wait for this one.
    /// </remarks>
    public void StepSoon()
    {
        if (Volatile.Read(ref _state) != Idle || Network?.TryDefer(this) != true)
        {
            Wake();
        }
    }

    void IThreadPoolWorkItem.Execute() => StepInline();

    /// <summary>Ends the loop after the current step and waits for it.</summary>
    public void Dispose()
    {
        _stopping = true;
        _signal.Set();
        int self = Environment.CurrentManagedThreadId;
        if (_thread.IsAlive && self != _thread.ManagedThreadId)
        {
            _thread.Join();
        }

        Interlocked.MemoryBarrier();
        SpinWait.SpinUntil(() => (Volatile.Read(ref _state) & Running) == 0 || Volatile.Read(ref _runner) == self);
    }

    private void Run()
    {
        while (true)
        {
            bool isWoken = _signal.Wait(FindSleep());
            if (_stopping)
            {
                return;
            }

            if (isWoken || TryWake())
            {
                Step(isBorrowed: false);
            }
        }
    }

    /// <summary>False if the loop is running or already woken: another thread will run the next step.</summary>
    private bool TryWake() => Interlocked.Or(ref _state, Woken) == Idle;

    /// <summary>Runs a step, and more while there is work.</summary>
    private void Step(bool isBorrowed)
    {
        for (long steps = 1; ; steps++)
        {
            // A full fence. Work added before it is seen by this step; a later wake-up sets Woken, checked below.
            Interlocked.Exchange(ref _state, Running);
            // Clear the deadline, or the loop's thread would spin on it while another thread runs a slow step.
            Volatile.Write(ref _due, long.MaxValue);
            TimeSpan sleep = _stopping ? Timeout.InfiniteTimeSpan : StepOnce();
            _due = sleep == Timeout.InfiniteTimeSpan ? long.MaxValue
                : Stopwatch.GetTimestamp() + (long)(sleep.TotalSeconds * Stopwatch.Frequency);
            bool hasMore = sleep == TimeSpan.Zero;
            if (!hasMore && Interlocked.CompareExchange(ref _state, Idle, Running) == Running)
            {
                return;
            }

            if (isBorrowed && (hasMore || steps >= BorrowedStepsMax))
            {
                Volatile.Write(ref _state, Woken);
                _signal.Set();
                return;
            }
        }
    }

    private TimeSpan StepOnce()
    {
        _runner = Environment.CurrentManagedThreadId;
        try
        {
            return _step();
        }
        catch (Exception exception)
        {
            _stopping = true;
            _signal.Set();
            Report(exception);
            return Timeout.InfiniteTimeSpan;
        }
        finally
        {
            _runner = 0;
        }
    }

    /// <summary>
    /// Calls the failure callback, which is the program's code. The loop ends even if that throws on a borrowed thread.
    /// </summary>
    private void Report(Exception exception)
    {
        bool isReported = false;
        try
        {
            _failed(exception);
            isReported = true;
        }
        finally
        {
            if (!isReported)
            {
                Volatile.Write(ref _state, Woken);
            }
        }
    }

    /// <summary>The time until the next step is due. A step on another thread may change it meanwhile.</summary>
    private TimeSpan FindSleep()
    {
        long due;
        do
        {
            due = Volatile.Read(ref _due);
            Interlocked.Exchange(ref _sleepsUntil, due);
        }
        while (due != Volatile.Read(ref _due));
        return due == long.MaxValue
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromSeconds(Math.Max(0, due - Stopwatch.GetTimestamp()) / (double)Stopwatch.Frequency);
    }
}
