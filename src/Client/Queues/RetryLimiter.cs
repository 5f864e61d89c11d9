using Keelson.Base;

namespace Keelson.Client.Queues;

/// <summary>
/// How long a key waits after a failure: 5 ms, doubled with each failure in a row up to 1,000 s, and longer if all keys
/// together fail more often than ten times a second (client-go, util/workqueue/default_rate_limiters.go).
/// </summary>
internal sealed class RetryLimiter<TKey>(TimeProvider time)
    where TKey : notnull
{
    private static readonly ExponentialBackoff KeyBackoff =
        new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(1000));

    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, int> _failures = [];
    private readonly TokenBucket _bucket = new(time, perSecond: 10, burst: 100);

    /// <summary>Counts a failure.</summary>
    public TimeSpan Next(TKey key)
    {
        lock (_lock)
        {
            int failures = _failures.GetValueOrDefault(key);
            _failures[key] = failures + 1;
            TimeSpan own = KeyBackoff.AfterFailures(failures + 1);
            TimeSpan common = _bucket.Reserve();
            return common > own ? common : own;
        }
    }

    public int Count(TKey key)
    {
        lock (_lock)
        {
            return _failures.GetValueOrDefault(key);
        }
    }

    public void Forget(TKey key)
    {
        lock (_lock)
        {
            _failures.Remove(key);
        }
    }
}
