using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Scale.Runs;

internal sealed record Percentiles(long Count, double P50Millis, double P99Millis, double MaxMillis)
{
    /// <returns>Null if nothing was recorded.</returns>
    public static Percentiles? Of(Histogram durations) => durations.Count == 0 ? null
        : new(durations.Count, durations.Percentile(50) / 1e6, durations.Percentile(99) / 1e6, durations.Max / 1e6);
}
