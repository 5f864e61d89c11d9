using Keelson.Base.Seams;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Tells whether the log's segments last long enough. Each new one is written twice, first with a pattern, so a slow
/// log that grew to the largest segments would write ten times its records before it could recycle any. Commit loop.
/// </summary>
internal sealed class LogPace(IClock clock)
{
    /// <summary>Segments grow until one lasts this long, which leaves the time to prepare the next.</summary>
    public const long SegmentMillisecondsMin = 2000;

    private LogSegment? _segment;
    private long _beganAt;
    private bool _isSlow;

    /// <summary>Whether the current segment will last that long, if it fills as the one before it did.</summary>
    public bool IsSlow(LogSegment current)
    {
        if (current.Number != _segment?.Number)
        {
            long now = clock.MonotonicMilliseconds;
            double lasts = _segment is { } last ? (double)(now - _beganAt) * current.Bytes / last.Bytes : 0;
            _isSlow = lasts >= SegmentMillisecondsMin;
            (_segment, _beganAt) = (current, now);
        }

        return _isSlow;
    }
}
