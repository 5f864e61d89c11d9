using Keelson.Simulation.World;

namespace Keelson.Simulation.OneNode;

/// <summary>
/// Runs the async code of one process as events of the world, and is that code's source of time. Its continuations,
/// timers and engines pause and end together.
/// </summary>
internal sealed class SimulatedProcess : TimeProvider
{
    private const int UnwindingStepsMax = 10_000;

    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly SimulatedMachine _machine;
    private readonly SimulatedClock _clock;
    private readonly Context _context;
    private readonly SortedDictionary<long, Action> _pending = [];
    private readonly List<SimulatedThreads> _engines = [];
    private long _planned;
    private volatile string? _escape;

    public SimulatedProcess(SimulatedMachine machine, SimulatedClock clock)
    {
        _machine = machine;
        _clock = clock;
        _context = new Context(this);
    }

    /// <summary>Called after each piece of async code.</summary>
    public Action Stepped { get; init; } = static () => { };

    public SimulatedMachine Machine => _machine;

    public bool IsKilled { get; private set; }

    public override long TimestampFrequency => TimeSpan.MicrosecondsPerSecond;

    public override long GetTimestamp() => _clock.Microseconds;

    public override DateTimeOffset GetUtcNow() => _clock.Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ProcessTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>What <c>Task.Run</c> is to a real process.</summary>
    public Task RunAsync(Func<Task> work)
    {
        var begun = new TaskCompletionSource<Task>();
        Post(() => begun.SetResult(work()));
        return begun.Task.Unwrap();
    }

    /// <summary>Runs code of the process soon.</summary>
    public void Post(Action work, long afterMicroseconds = 0) => Plan(afterMicroseconds, work);

    /// <summary>Ties the threads of an engine to this process.</summary>
    public SimulatedThreads Own(SimulatedThreads threads)
    {
        RequireAlive();
        _engines.RemoveAll(static each => !each.IsOpen);
        _engines.Add(threads);
        return threads;
    }

    /// <summary>Called before each effect that would outlast the process.</summary>
    public void RequireAlive()
    {
        if (IsKilled)
        {
            throw new ProcessKilledException();
        }
    }

    /// <summary>Ends the process. Its code unwinds at once and without effects, to free its native memory.</summary>
    /// <param name="close">Makes the code end, and completes when it has.</param>
    public void Kill(Func<Task> close)
    {
        IsKilled = true;
        _machine.Kill();
        Task closing = Task.CompletedTask;
        Enter(() => closing = close());
        _engines.ForEach(static threads => threads.Kill());
        for (int step = 0; step < UnwindingStepsMax && !closing.IsCompleted && _pending.Count > 0; step++)
        {
            Execute(_pending.Keys.First());
        }

        _pending.Clear();
    }

    private long Plan(long microseconds, Action work)
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            _escape = Environment.StackTrace;
            return 0;
        }

        long number = ++_planned;
        _pending[number] = work;
        _machine.World.After(
            microseconds + _machine.Schedule.DrawWake(_machine.Random), _machine.Name, () => Step(number));
        return number;
    }

    private void Step(long number)
    {
        if (_escape is { } stack)
        {
            throw new InvalidOperationException($"code of {_machine.Name} has left the simulator's thread\n{stack}");
        }

        if (_machine.IsPaused)
        {
            _machine.WhenResumed(() => Step(number));
        }
        else if (!IsKilled)
        {
            Execute(number);
            Stepped();
        }
    }

    private void Execute(long number)
    {
        if (_pending.Remove(number, out Action? work))
        {
            Enter(work);
        }
    }

    private void Enter(Action work)
    {
        SynchronizationContext? before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(_context);
        try
        {
            work();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }

    private sealed class Context(SimulatedProcess process) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => process.Post(() => d(state));
    }

    private sealed class ProcessTimer(SimulatedProcess process, Action fire) : ITimer
    {
        private long _number;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Dispose();
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                _number = process.Plan((long)dueTime.TotalMicroseconds, () =>
                {
                    Change(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);
                    fire();
                });
            }

            return true;
        }

        public void Dispose() => process._pending.Remove(_number);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
