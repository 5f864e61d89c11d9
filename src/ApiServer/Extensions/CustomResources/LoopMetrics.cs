using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// Shows a <see cref="WakeLoop"/> as a work queue of one key (component-base, metrics/prometheus/workqueue).
/// </summary>
/// <param name="name">The name of the queue that does this work in kube-apiserver.</param>
internal sealed class LoopMetrics(Meter meter, string name)
{
    private static readonly double[] Bounds = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 0.001, 0.01, 0.1, 1, 10];

    private readonly Counter<long> _adds =
        meter.CreateCounter<long>("workqueue_adds_total", null, "Keys added.", [new("name", name)]);

    private readonly UpDownCounter<long> _depth =
        meter.CreateUpDownCounter<long>("workqueue_depth", null, "Keys that wait.", [new("name", name)]);

    private readonly Histogram<double> _waiting = meter.CreateBucketed(
        "workqueue_queue_duration_seconds", "Time until a worker takes a key.", Bounds, [new("name", name)]);

    private readonly Histogram<double> _working = meter.CreateBucketed(
        "workqueue_work_duration_seconds", "Time that a worker has a key.", Bounds, [new("name", name)]);

    public void Added()
    {
        _adds.Add(1);
        _depth.Add(1);
    }

    public void Taken(TimeSpan waited)
    {
        _depth.Add(-1);
        _waiting.Record(waited.TotalSeconds);
    }

    public void Done(TimeSpan took) => _working.Record(took.TotalSeconds);
}
