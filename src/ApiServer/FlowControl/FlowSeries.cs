using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.FlowControl;

/// <summary>The metrics of one flow schema at one level (apiserver, pkg/util/flowcontrol/metrics).</summary>
internal sealed class FlowSeries
{
    public const string Prefix = "apiserver_flowcontrol_";

    private static readonly double[] Bounds = [0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30];

    private readonly Meter _meter;
    private readonly KeyValuePair<string, object?>[] _labels;
    private readonly Counter<long> _dispatched;
    private readonly UpDownCounter<long> _executing;
    private readonly Histogram<double> _servedWaits;
    private readonly Histogram<double> _refusedWaits;
    private readonly Dictionary<ClaimState, Counter<long>> _refused;

    public FlowSeries(Meter meter, string schema, string level)
    {
        _meter = meter;
        _labels = [new("flow_schema", schema), new("priority_level", level)];
        _dispatched = meter.CreateCounter<long>(
            $"{Prefix}dispatched_requests_total", null, "Number of dispatched requests.", Labels.Of(_labels));
        _executing = CreateGauge("current_executing_requests", "Number of executing requests.");
        Waiting = CreateGauge("current_inqueue_requests", "Number of queued requests.");
        (_servedWaits, _refusedWaits) = (CreateWaits("true"), CreateWaits("false"));
        _refused = new()
        {
            [ClaimState.NoSeat] = CreateRefusals("concurrency-limit"),
            [ClaimState.QueueFull] = CreateRefusals("queue-full"),
            [ClaimState.Abandoned] = CreateRefusals("time-out"),
        };
    }

    public UpDownCounter<long> Waiting { get; }

    public void Begin(TimeSpan waited)
    {
        _dispatched.Add(1);
        _executing.Add(1);
        _servedWaits.Record(waited.TotalSeconds);
    }

    public void End() => _executing.Add(-1);

    public void Refuse(ClaimState reason, TimeSpan waited)
    {
        _refused[reason].Add(1);
        _refusedWaits.Record(waited.TotalSeconds);
    }

    private UpDownCounter<long> CreateGauge(string name, string help) =>
        _meter.CreateUpDownCounter<long>(Prefix + name, null, help, Labels.Of(_labels));

    private Histogram<double> CreateWaits(string isServed) => _meter.CreateBucketed(
        $"{Prefix}request_wait_duration_seconds",
        "Time in seconds that requests spent queued.",
        Bounds,
        [new("execute", isServed), .. _labels]);

    private Counter<long> CreateRefusals(string reason) => _meter.CreateCounter<long>(
        $"{Prefix}rejected_requests_total",
        null,
        "Number of rejected requests.",
        Labels.Of([.. _labels, new("reason", reason)]));
}
