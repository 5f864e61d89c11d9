namespace Keelson.Store;

/// <summary>Limits a warning that each call could cause to one a minute.</summary>
internal sealed class RareWarning(TimeProvider time)
{
    private const long Never = long.MinValue;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private long _loggedAt = Never;

    /// <summary>Whether the caller is to log it now.</summary>
    public bool IsDue()
    {
        long loggedAt = Volatile.Read(ref _loggedAt);
        return (loggedAt == Never || time.GetElapsedTime(loggedAt) >= Interval)
            && Interlocked.CompareExchange(ref _loggedAt, time.GetTimestamp(), loggedAt) == loggedAt;
    }
}
