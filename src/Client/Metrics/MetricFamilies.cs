using System.Diagnostics.Metrics;

namespace Keelson.Client.Metrics;

/// <summary>Declares metrics as Prometheus' client libraries do.</summary>
internal static class MetricFamilies
{
    /// <summary>The default buckets of Prometheus' client libraries, in seconds.</summary>
    public static double[] DefaultBounds => [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    public static double[] Exponential(double first, double factor, int count) =>
        [.. Enumerable.Range(0, count).Select(step => Math.Round(first * Math.Pow(factor, step), 12))];

    public static MetricFamily<Counter<long>> Counters(
        this Meter meter, string name, string help, params string[] labels) =>
        new(labels, tags => meter.CreateCounter<long>(name, null, help, tags));

    public static MetricFamily<Histogram<double>> Histograms(
        this Meter meter, string name, string help, double[] bounds, params string[] labels) =>
        new(labels, tags => meter.CreateHistogram<double>(name, null, help, tags, new()
        {
            HistogramBucketBoundaries = bounds,
        }));

    public static void Record(this Histogram<double> seconds, TimeSpan time) => seconds.Record(time.TotalSeconds);
}
