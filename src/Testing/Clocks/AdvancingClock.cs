namespace Keelson.Testing.Clocks;

/// <summary>The time of a test cluster: real time, plus all that the test has advanced it by.</summary>
internal sealed class AdvancingClock : TimeProvider, ITestClock
{
    /// <summary>An advance stops exactly at this many timers.</summary>
    private const int ExactStops = 10_000;

    /// <summary>The rest takes at most this many stops, or a frequent timer would make a year endless.</summary>
    private const int CoarseStops = 1000;

    /// <summary>Polls may be late by this part of the time advanced so far: a day has 300 probes, not 8,640.</summary>
    private const double PollSlack = 0.02;

    /// <summary>Enough for one heartbeat of each node, so that leases show the new date.</summary>
    private static readonly TimeSpan HeartbeatAdvanceMax = TimeSpan.FromSeconds(10);

    private readonly DateTimeOffset _start = System.GetUtcNow();
    private readonly Timeline _main;
    private readonly Timeline _heartbeat;

    public AdvancingClock()
    {
        _main = new Timeline(this, Work);
        _heartbeat = new Timeline(this, Work);
        Steady = new RealTimers(this);
        Polling = new PollTimers(_main);
    }

    public WorkTracker Work { get; } = new();

    public WatchProgress Watches { get; } = new();

    public ReconcileFailures Failures { get; } = new();

    public TimeProvider Steady { get; }

    public TimeProvider Heartbeat => _heartbeat;

    public TimeProvider Polling { get; }

    public TaskScheduler Scheduler => Work;

    public override long TimestampFrequency => _main.TimestampFrequency;

    /// <summary>Schedules mean the same on every developer's machine.</summary>
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override DateTimeOffset GetUtcNow() => _start.AddTicks(GetTimestamp());

    public override long GetTimestamp() => _main.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _main.CreateTimer(callback, state, dueTime, period);

    public IDisposable Hold() => Work.Hold();

    public IApiConnection Track(IApiConnection connection) => new TrackedConnection(connection, Work, Watches);

    public void Report(string work, Exception? failure) => Failures.Report(work, failure);

    /// <summary>One call at a time.</summary>
    /// <param name="settle">Waits until the cluster has nothing to do.</param>
    public async Task AdvanceAsync(TimeSpan duration, Func<Task> settle)
    {
        await AdvanceAsync(_main, duration, settle);
        await AdvanceAsync(_heartbeat, duration < HeartbeatAdvanceMax ? duration : HeartbeatAdvanceMax, settle);
    }

    private static async Task AdvanceAsync(Timeline line, TimeSpan duration, Func<Task> settle)
    {
        line.SetManual(true);
        try
        {
            await settle();
            TimeSpan left = duration;
            for (int stops = ExactStops + CoarseStops; left > TimeSpan.Zero; stops--)
            {
                var min = TimeSpan.FromTicks(stops > CoarseStops ? 0 : left.Ticks / stops);
                left -= line.SkipToTimer(min, (duration - left) * PollSlack, left);
                await settle();
            }
        }
        finally
        {
            line.SetManual(false);
        }
    }

    private sealed class PollTimers(Timeline line) : TimeProvider
    {
        public override long TimestampFrequency => line.TimestampFrequency;

        public override DateTimeOffset GetUtcNow() => line.GetUtcNow();

        public override long GetTimestamp() => line.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            line.CreateTimer(callback, state, dueTime, period, isPoll: true);
    }

    private sealed class RealTimers(TimeProvider dates) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => dates.LocalTimeZone;

        public override DateTimeOffset GetUtcNow() => dates.GetUtcNow();
    }
}
