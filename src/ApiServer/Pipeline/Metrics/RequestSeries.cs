using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Pipeline.Metrics;

/// <summary>
/// The metrics of requests with the same labels. The instruments are created once, so that a request costs a lookup and
/// a few additions.
/// </summary>
internal sealed class RequestSeries
{
    /// <summary>apiserver, pkg/endpoints/metrics/metrics.go: requestLatencies.</summary>
    private static readonly double[] Bounds =
    [
        0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
    ];

    private readonly Meter _meter;
    private readonly KeyValuePair<string, object?>[] _labels;
    private readonly KeyValuePair<string, object?>[] _common;
    private readonly Histogram<double> _seconds;
    private readonly Histogram<double> _ownSeconds;
    private readonly UpDownCounter<long>? _running;
    private readonly ConcurrentDictionary<int, Counter<long>> _responses = new();

    public RequestSeries(Meter meter, RequestLabels labels)
    {
        _meter = meter;
        KeyValuePair<string, object?>[] common =
        [
            new("component", "apiserver"), new("group", labels.Group), new("resource", labels.Resource),
            new("scope", labels.Scope), new("subresource", labels.Subresource), new("verb", labels.Verb),
            new("version", labels.Version),
        ];
        (_common, _labels) = (common, [.. common, new("dry_run", labels.DryRun)]);
        _ownSeconds = meter.CreateBucketed(
            "apiserver_request_sli_duration_seconds",
            "Response latency in seconds, without the time in webhooks and in the queues of priority and fairness.",
            Bounds[2..],
            common);
        _seconds = meter.CreateBucketed(
            "apiserver_request_duration_seconds",
            "Response latency distribution in seconds for each verb, dry run value, group, version, resource, "
            + "subresource, scope and component.",
            Bounds,
            _labels);
        _running = !labels.IsLongRunning ? null : meter.CreateUpDownCounter<long>(
            "apiserver_longrunning_requests",
            null,
            "Gauge of all active long-running apiserver requests broken out by verb, group, version, resource, scope "
            + "and component. Not all requests are tracked this way.",
            Labels.Of(common));
    }

    public void Begin() => _running?.Add(1);

    /// <param name="code">The response's status code; 0 if the client had gone.</param>
    /// <param name="elapsed">Since the request arrived.</param>
    /// <param name="inWebhooks">The part of that time.</param>
    public void End(int code, TimeSpan elapsed, TimeSpan inWebhooks)
    {
        _ownSeconds.Record(Math.Max(0, (elapsed - inWebhooks).TotalSeconds));
        _running?.Add(-1);
        _seconds.Record(elapsed.TotalSeconds);
        _responses.GetOrAdd(code, static (code, series) => series.CreateCounter(code), this).Add(1);
    }

    /// <summary>The server has refused the request for overload, or has given up on it.</summary>
    public void Terminate(int code) => _meter.CreateCounter<long>(
        "apiserver_request_terminations_total",
        null,
        "Requests that the server ended to protect itself.",
        Labels.Of([.. _common, new("code", code)])).Add(1);

    private Counter<long> CreateCounter(int code) => _meter.CreateCounter<long>(
        "apiserver_request_total",
        null,
        "Counter of apiserver requests broken out for each verb, dry run value, group, version, resource, scope, "
        + "component, and HTTP response code.",
        Labels.Of([.. _labels, new("code", code)]));
}
