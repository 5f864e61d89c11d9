namespace Keelson.Client.Queues;

/// <summary>Keys that are scheduled for later, each at most once.</summary>
internal sealed class DelayedKeys<TKey> : IDisposable
    where TKey : notnull
{
    /// <summary>A timer cannot wait more than 49 days; for a longer delay it is set again when it fires.</summary>
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private readonly SortedDictionary<(long Due, long Order), TKey> _keys = [];
    private readonly Dictionary<TKey, (long Due, long Order)> _priorities = [];
    private readonly TimeProvider _time;
    private readonly Action<TKey> _release;
    private readonly long _start;
    private readonly ITimer _timer;
    private long _order;

    /// <param name="release">Receives the keys whose time has come.</param>
    public DelayedKeys(TimeProvider time, Action<TKey> release)
    {
        _time = time;
        _release = release;
        _start = time.GetTimestamp();
        _timer = time.CreateTimer(_ => ReleaseDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private long Now => _time.GetElapsedTime(_start).Ticks;

    /// <summary>Nothing happens if the key is due earlier already.</summary>
    public void Add(TKey key, TimeSpan delay)
    {
        lock (_lock)
        {
            (long Due, long Order) priority = (Now + delay.Ticks, _order++);
            if (_priorities.TryGetValue(key, out (long Due, long Order) known))
            {
                if (known.Due <= priority.Due)
                {
                    return;
                }

                _keys.Remove(known);
            }

            _priorities[key] = priority;
            _keys.Add(priority, key);
            SetTimer();
        }
    }

    public void Dispose() => _timer.Dispose();

    private void ReleaseDue()
    {
        List<TKey> due = [];
        lock (_lock)
        {
            long now = Now;
            while (_keys.Count > 0 && _keys.First() is var first && first.Key.Due <= now)
            {
                _keys.Remove(first.Key);
                _priorities.Remove(first.Value);
                due.Add(first.Value);
            }

            SetTimer();
        }

        due.ForEach(_release);
    }

    private void SetTimer()
    {
        if (_keys.Count > 0)
        {
            var delay = TimeSpan.FromTicks(Math.Max(0, _keys.First().Key.Due - Now));
            _timer.Change(delay < TimerMax ? delay : TimerMax, Timeout.InfiniteTimeSpan);
        }
    }
}
