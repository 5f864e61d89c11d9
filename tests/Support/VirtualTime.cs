namespace Keelson.Support;

/// <summary>A clock that stands still until it is moved to the next timer.</summary>
public sealed class VirtualTime : TimeProvider
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly SortedDictionary<(long Due, long Order), VirtualTimer> _timers = [];
    private long _order;
    private TimeSpan _passed;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public TimeSpan Passed => _passed;

    public override DateTimeOffset GetUtcNow() => Start + _passed;

    public override long GetTimestamp() => _passed.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>For code without timers.</summary>
    public void Pass(TimeSpan duration) => _passed += duration;

    /// <summary>Moves on to the next timer and fires it.</summary>
    /// <returns>False if there is none.</returns>
    public bool RunNextTimer()
    {
        if (_timers.Count == 0)
        {
            return false;
        }

        ((long Due, long Order) place, VirtualTimer timer) = _timers.First();
        _timers.Remove(place);
        _passed = TimeSpan.FromTicks(Math.Max(place.Due, _passed.Ticks));
        timer.Fire();
        return true;
    }

    private sealed class VirtualTimer(VirtualTime time, Action fire) : ITimer
    {
        private (long Due, long Order)? _queueKey;
        private TimeSpan _period;

        public void Fire()
        {
            _queueKey = null;
            if (_period > TimeSpan.Zero)
            {
                Change(_period, _period);
            }

            fire();
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Dispose();
            _period = period;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                _queueKey = ((time._passed + dueTime).Ticks, time._order++);
                time._timers.Add(_queueKey.Value, this);
            }

            return true;
        }

        public void Dispose()
        {
            if (_queueKey is { } place)
            {
                time._timers.Remove(place);
                _queueKey = null;
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
