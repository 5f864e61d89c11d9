using HdrHistogram;

namespace Keelson.Bench.Load.Driving;

/// <summary>Durations in nanoseconds, to within 1 %, with their exact maximum.</summary>
internal sealed class Histogram
{
    /// <summary>4.6 minutes, where the library's bucket widths overflow. Longer durations count as Max.</summary>
    private const long TrackedMax = (1L << 38) - 1;

    private readonly LongHistogram _counts = new(TrackedMax, numberOfSignificantValueDigits: 2);

    public long Count => _counts.TotalCount;

    public long Max { get; private set; }

    public void Record(long nanoseconds)
    {
        _counts.RecordValue(Math.Clamp(nanoseconds, 0, TrackedMax));
        Max = Math.Max(Max, nanoseconds);
    }

    public void Add(Histogram other)
    {
        _counts.Add(other._counts);
        Max = Math.Max(Max, other.Max);
    }

    /// <summary>The smallest duration that at least this share of all durations do not exceed; 0 when empty.</summary>
    /// <remarks>The library would round the rank to the nearest, not up.</remarks>
    public long Percentile(double percent)
    {
        long value = Count == 0 ? 0 : _counts.GetValueAtPercentile(100 * Math.Ceiling(Count * percent / 100) / Count);
        return value < TrackedMax ? Math.Min(value, Max) : Max;
    }
}
