namespace Keelson.Store.Host.Order;

/// <summary>
/// Decides when requests have waited long enough on a full disk. They wait at first, since a checkpoint may free a log
/// segment. Used by the commit loop.
/// </summary>
/// <param name="wait">Null to wait for ever.</param>
/// <param name="hasNoSegment">Whether the log's next segment does not fit.</param>
/// <param name="hasNoCheckpoint">Whether the next checkpoint does not fit.</param>
internal sealed class FullDiskMonitor(TimeSpan? wait, Func<bool> hasNoSegment, Func<bool> hasNoCheckpoint)
{
    private long? _sinceMilliseconds;
    private volatile bool _isOverdue;

    /// <summary>Whether the loop must check again even if nothing wakes it.</summary>
    public bool IsWatching { get; private set; }

    /// <summary>Whether requests are refused. Any thread.</summary>
    public bool IsOverdue => _isOverdue;

    public void Check(bool waitsForSegment, bool waitsForCheckpoint, long nowMilliseconds)
    {
        IsWatching = wait is not null && (waitsForSegment || waitsForCheckpoint);
        bool isFull = IsWatching && ((waitsForSegment && hasNoSegment()) || (waitsForCheckpoint && hasNoCheckpoint()));
        // Keep the start time while watching: during each retry, maintenance does not report the segment as missing.
        _sinceMilliseconds = isFull ? _sinceMilliseconds ?? nowMilliseconds : IsWatching ? _sinceMilliseconds : null;
        _isOverdue = isFull && nowMilliseconds - _sinceMilliseconds >= wait!.Value.TotalMilliseconds;
    }
}
