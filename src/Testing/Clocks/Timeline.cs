using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Keelson.Testing.Clocks;

/// <summary>Timers and timestamps that follow real time, and can skip ahead.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Users' timers may outlive the cluster, and need the alarm.")]
internal sealed class Timeline : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<(long Due, long Order), TimelineTimer> _timers = [];
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly TimeProvider _dates;
    private readonly TaskScheduler _callbacks;
    private readonly Timer _alarm;
    private long _skipped;
    private long _order;
    private bool _isManual;

    public Timeline(TimeProvider dates, TaskScheduler callbacks)
    {
        (_dates, _callbacks) = (dates, callbacks);
        // Weak, so that a forgotten timer does not keep a disposed cluster in memory.
        _alarm = new Timer(
            static state => (((WeakReference)state!).Target as Timeline)?.Ring(),
            new WeakReference(this),
            Timeout.Infinite,
            Timeout.Infinite);
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => _dates.LocalTimeZone;

    public TimeSpan Skipped => TimeSpan.FromTicks(Volatile.Read(ref _skipped));

    public override DateTimeOffset GetUtcNow() => _dates.GetUtcNow();

    public override long GetTimestamp() => (Stopwatch.GetElapsedTime(_start) + Skipped).Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        CreateTimer(callback, state, dueTime, period, isPoll: false);

    /// <param name="isPoll">The timer may fire late: see <see cref="SkipToTimer"/>.</param>
    public ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period, bool isPoll)
    {
        ArgumentNullException.ThrowIfNull(callback);
        var timer = new TimelineTimer(this, () => callback(state), ExecutionContext.Capture()) { IsPoll = isPoll };
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>While manual, timers fire only in <see cref="SkipToTimer"/>, so no work begins unnoticed.</summary>
    public void SetManual(bool isManual)
    {
        lock (_lock)
        {
            _isManual = isManual;
            SetAlarm();
        }
    }

    /// <summary>Skips to the next timer, within these bounds, and fires those that are due.</summary>
    /// <param name="pollMin">The lower bound for the timers of polls.</param>
    /// <returns>How much was skipped.</returns>
    public TimeSpan SkipToTimer(TimeSpan min, TimeSpan pollMin, TimeSpan max)
    {
        lock (_lock)
        {
            long exact = _timers.Where(static timer => !timer.Value.IsPoll)
                .Select(timer => timer.Key.Due - GetTimestamp()).FirstOrDefault(long.MaxValue);
            long step = Math.Clamp(Math.Min(exact, Math.Max(TicksToNext(), pollMin.Ticks)), min.Ticks, max.Ticks);
            Volatile.Write(ref _skipped, _skipped + step);
            FireDue();
            return TimeSpan.FromTicks(step);
        }
    }

    private long TicksToNext() => _timers.Count == 0 ? long.MaxValue : _timers.First().Key.Due - GetTimestamp();

    private void Ring()
    {
        lock (_lock)
        {
            if (!_isManual)
            {
                FireDue();
                SetAlarm();
            }
        }
    }

    private void FireDue()
    {
        long now = GetTimestamp();
        while (_timers.Count > 0 && _timers.First() is var first && first.Key.Due <= now)
        {
            first.Value.Fire(now);
        }
    }

    private void SetAlarm()
    {
        if (!_isManual && _timers.Count > 0)
        {
            long milliseconds = (TicksToNext() + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;
            _alarm.Change(Math.Clamp(milliseconds, 0, int.MaxValue), Timeout.Infinite);
        }
    }

    private sealed class TimelineTimer(Timeline line, Action callback, ExecutionContext? context) : ITimer
    {
        private (long Due, long Order) _key;
        private long _period;
        private volatile bool _isDisposed;

        public bool IsPoll { get; init; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, Timeout.InfiniteTimeSpan);
            ArgumentOutOfRangeException.ThrowIfLessThan(period, Timeout.InfiniteTimeSpan);
            lock (line._lock)
            {
                line._timers.Remove(_key);
                _period = period.Ticks;
                if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
                {
                    Schedule(line.GetTimestamp() + dueTime.Ticks);
                    line.SetAlarm();
                }

                return !_isDisposed;
            }
        }

        /// <summary>Periods that were skipped are not made up for.</summary>
        public void Fire(long now)
        {
            line._timers.Remove(_key);
            if (_period > 0)
            {
                Schedule(now + _period - ((now - _key.Due) % _period));
            }

            _ = Task.Factory.StartNew(Call, CancellationToken.None, TaskCreationOptions.None, line._callbacks);
        }

        public void Dispose()
        {
            _isDisposed = true;
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private void Schedule(long due) => line._timers.Add(_key = (due, ++line._order), this);

        private void Call()
        {
            if (context is not null)
            {
                ExecutionContext.Restore(context);
            }

            if (!_isDisposed)
            {
                callback();
            }
        }
    }
}
