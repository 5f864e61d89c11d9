using System.Diagnostics;
using System.Diagnostics.Metrics;
using Keelson.Client.Metrics;

namespace Keelson.Operators.Running;

/// <summary>The instruments of one host's operator.</summary>
internal sealed class OperatorMetrics : IDisposable
{
    /// <summary>The name of the meter, and of the source of spans.</summary>
    public const string Name = "Keelson.Operators";

    public const string ResultTag = "keelson.operator.result";

    private readonly Meter _meter;
    private readonly OperatorState _state;
    private readonly Histogram<double> _duration;

    /// <param name="factory">Null among services that no host has built.</param>
    public OperatorMetrics(IMeterFactory? factory, OperatorState state)
    {
        _meter = factory?.Create(Name) ?? new Meter(Name);
        _state = state;
        _duration = _meter.CreateHistogram<double>(
            "keelson.operator.reconcile.duration",
            "s",
            "Time that a reconciler, or the finalizers, took for one object.",
            advice: new() { HistogramBucketBoundaries = [.. MetricFamilies.DefaultBounds, 30, 60, 300] });
        Observe("keelson.operator.reconcile.active", "Objects that workers have.", static loop => loop.Active.Count);
        Observe("keelson.operator.queue.depth", "Objects that wait for a worker.", static loop => loop.Waiting);
        Observe("keelson.operator.leader", "1 if this replica reconciles.", static loop => loop.IsLeading ? 1 : 0);
    }

    public static TagList TagsOf(IReconcileLoop loop) =>
        new() { { "keelson.operator.controller", loop.Name }, { "keelson.operator.kind", loop.Kind.Name } };

    public void Record(IReconcileLoop loop, string result, TimeSpan duration)
    {
        if (_duration.Enabled)
        {
            TagList tags = TagsOf(loop);
            tags.Add(ResultTag, result);
            _duration.Record(duration.TotalSeconds, tags);
        }
    }

    public void Dispose() => _meter.Dispose();

    private void Observe(string name, string description, Func<IReconcileLoop, int> read) =>
        _meter.CreateObservableGauge(
            name,
            () => (_state.Loops ?? []).Select(loop => new Measurement<int>(read(loop), TagsOf(loop))),
            description: description);
}
