using System.Diagnostics.Metrics;
using Keelson.NodeAgent.Network.Dns;
using Keelson.Rpc.Metrics;
using Microsoft.AspNetCore.Http;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// The page /metrics of a node's network, with the names of kube-proxy and CoreDNS for their dashboards.
/// </summary>
internal sealed class ProxyMetrics : IDisposable
{
    private readonly Meter _meter = new("Keelson.Network");
    private readonly PrometheusExporter _exporter;
    private readonly Histogram<double> _durations;
    private readonly Histogram<double> _delays;
    private readonly Counter<long> _failures;
    private long _lastSeconds;

    public ProxyMetrics()
    {
        _exporter = new PrometheusExporter(_meter);
        ProcessMetrics.AddTo(_meter);
        _durations = _meter.CreateBucketed(
            "kubeproxy_sync_proxy_rules_duration_seconds",
            "Latency of rule syncs in seconds.",
            BucketedHistogram.Doubling(0.001, 15));
        _delays = _meter.CreateBucketed(
            "kubeproxy_network_programming_duration_seconds",
            "Time from the change of a pod or service until the kernel has its rules.",
            [
                0.25, 0.5, .. Enumerable.Range(1, 59), .. Enumerable.Range(12, 12).Select(static step => 5 * step),
                .. Enumerable.Range(4, 7).Select(static step => 30 * step),
            ]);
        _failures = _meter.CreateCounter<long>(
            "kubeproxy_sync_proxy_rules_nftables_sync_failures_total", null, "Number of failed rule syncs.");
        _meter.CreateObservableGauge(
            "kubeproxy_sync_proxy_rules_last_timestamp_seconds",
            () => Volatile.Read(ref _lastSeconds),
            null,
            "Unix time of the last successful rule sync.");
    }

    public Meter Meter => _meter;

    /// <param name="triggers">The times of the changes that were written.</param>
    public void CountSync(TimeSpan took, DateTimeOffset now, IEnumerable<DateTimeOffset> triggers)
    {
        foreach (DateTimeOffset trigger in triggers)
        {
            // Another machine's clock may be ahead.
            _delays.Record(Math.Max(0, (now - trigger).TotalSeconds));
        }

        _durations.Record(took.TotalSeconds);
        Volatile.Write(ref _lastSeconds, now.ToUnixTimeSeconds());
    }

    public void CountFailure() => _failures.Add(1);

    public void Add(DnsCounters names)
    {
        Add("coredns_dns_requests_total", "Number of DNS requests.", () => names.Queries);
        Add("coredns_cache_hits_total", "Number of cache hits.", () => names.CacheHits);
        Add("coredns_forward_requests_total", "Queries forwarded upstream.", () => names.Forwarded);
        Add("keelson_dns_dropped_total", "Messages dropped as invalid or over a limit.", () => names.Dropped);
        foreach ((string code, _) in names.Responses)
        {
            _meter.CreateObservableCounter(
                "coredns_dns_responses_total",
                () => names.Responses.First(response => response.Code == code).Count,
                null,
                "Responses by their code.",
                [new("rcode", code)]);
        }
    }

    public Task RespondAsync(HttpContext context)
    {
        bool isPage = context.Request.Path == "/metrics";
        context.Response.StatusCode = isPage ? StatusCodes.Status200OK : StatusCodes.Status404NotFound;
        context.Response.ContentType = PrometheusExporter.ContentType;
        return context.Response.WriteAsync(isPage ? _exporter.Render() : "404 page not found\n");
    }

    public void Dispose()
    {
        _exporter.Dispose();
        _meter.Dispose();
    }

    private void Add(string name, string help, Func<long> read) =>
        _meter.CreateObservableCounter(name, read, null, help);
}
