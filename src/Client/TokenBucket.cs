namespace Keelson.Client;

/// <summary>A rate limiter that allows a burst, and then a steady rate per second. Not thread-safe.</summary>
internal sealed class TokenBucket(TimeProvider time, double perSecond, int burst)
{
    private double _free = burst;
    private long _last = time.GetTimestamp();

    /// <summary>Takes a token if one is available.</summary>
    public bool TryTake()
    {
        Refill();
        bool isFree = _free >= 1;
        _free -= isFree ? 1 : 0;
        return isFree;
    }

    /// <summary>Takes the next token, which may only become available in the future.</summary>
    /// <returns>How long it is until then.</returns>
    public TimeSpan Reserve()
    {
        Refill();
        _free--;
        return TimeSpan.FromSeconds(Math.Max(0, -_free / perSecond));
    }

    private void Refill()
    {
        _free = Math.Min(burst, _free + (time.GetElapsedTime(_last).TotalSeconds * perSecond));
        _last = time.GetTimestamp();
    }
}
