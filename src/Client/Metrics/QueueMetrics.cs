using System.Diagnostics.Metrics;

namespace Keelson.Client.Metrics;

/// <summary>
/// One work queue's metrics (component-base, metrics/prometheus/workqueue). The queue's lock guards it.
/// </summary>
internal sealed class QueueMetrics<TKey>(Meter meter, string name, TimeProvider time)
    where TKey : notnull
{
    private readonly Dictionary<TKey, long> _added = [];
    private readonly Dictionary<TKey, long> _taken = [];

    private readonly Counter<long> _adds = meter.Counters("workqueue_adds_total", "Keys added.", "name")[name];

    private readonly Counter<long> _retries =
        meter.Counters("workqueue_retries_total", "Keys added after a failure.", "name")[name];

    private readonly UpDownCounter<long> _depth =
        meter.CreateUpDownCounter<long>("workqueue_depth", null, "Keys that wait.", [new("name", name)]);

    private readonly Histogram<double> _waiting = meter.Histograms(
        "workqueue_queue_duration_seconds", "Time until a worker takes a key.", Bounds, "name")[name];

    private readonly Histogram<double> _working = meter.Histograms(
        "workqueue_work_duration_seconds", "Time that a worker has a key.", Bounds, "name")[name];

    private static double[] Bounds => MetricFamilies.Exponential(1e-8, 10, 10);

    public void Added(TKey key)
    {
        _added[key] = time.GetTimestamp();
        _adds.Add(1);
        _depth.Add(1);
    }

    public void Retried() => _retries.Add(1);

    public void Taken(TKey key)
    {
        _taken[key] = time.GetTimestamp();
        if (_added.Remove(key, out long added))
        {
            _depth.Add(-1);
            _waiting.Record(time.GetElapsedTime(added));
        }
    }

    public void Done(TKey key)
    {
        if (_taken.Remove(key, out long taken))
        {
            _working.Record(time.GetElapsedTime(taken));
        }
    }

    /// <summary>The queue of the next leader term goes on with the same series.</summary>
    public void ShutDown()
    {
        _depth.Add(-_added.Count);
        _added.Clear();
    }
}
