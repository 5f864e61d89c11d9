using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// The metrics of webhooks and policies. Their labels have names that users choose, so their number is limited.
/// </summary>
internal sealed class AdmissionSeries(Meter meter)
{
    private const int SeriesMax = 10_000;

    private readonly ConcurrentDictionary<string, Instrument> _all = new(StringComparer.Ordinal);
    private readonly Lock _adding = new();

    public void Count(AdmissionMetric metric, params string[] labels) =>
        (Find(metric, labels) as Counter<long>)?.Add(1);

    public void Record(AdmissionMetric metric, TimeSpan elapsed, params string[] labels) =>
        (Find(metric, labels) as Histogram<double>)?.Record(elapsed.TotalSeconds);

    private Instrument? Find(AdmissionMetric metric, string[] values)
    {
        string key = $"{metric.Name} {string.Join(' ', values)}";
        if (_all.TryGetValue(key, out Instrument? known))
        {
            return known;
        }

        KeyValuePair<string, object?>[] labels =
            [.. metric.Labels.Zip(values, static (name, value) => new KeyValuePair<string, object?>(name, value))];
        lock (_adding)
        {
            return _all.Count >= SeriesMax ? null : _all.GetOrAdd(key, _ =>
                metric.Bounds is { } bounds ? meter.CreateBucketed(metric.Name, metric.Help, bounds, labels)
                : meter.CreateCounter<long>(metric.Name, null, metric.Help, Labels.Of(labels)));
        }
    }
}
