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
    private readonly Counter<long> _failures;
    private long _lastSeconds;

    public ProxyMetrics()
    {
        _exporter = new PrometheusExporter(_meter);
        _durations = _meter.CreateBucketed(
            "kubeproxy_sync_proxy_rules_duration_seconds",
            "How long it took to plan and write rules.",
            [.. Enumerable.Range(0, 15).Select(static step => 0.001 * (1 << step))]);
        _failures = _meter.CreateCounter<long>(
            "kubeproxy_sync_proxy_rules_nftables_sync_failures_total", null, "How often rules could not be written.");
        _meter.CreateObservableGauge(
            "kubeproxy_sync_proxy_rules_last_timestamp_seconds",
            () => Volatile.Read(ref _lastSeconds),
            null,
            "When the rules were last known to be right, since 1970.");
    }

    public void CountSync(TimeSpan took, DateTimeOffset now)
    {
        _durations.Record(took.TotalSeconds);
        Volatile.Write(ref _lastSeconds, now.ToUnixTimeSeconds());
    }

    public void CountFailure() => _failures.Add(1);

    public void Add(DnsCounters names)
    {
        Add("coredns_dns_requests_total", "Messages that came.", () => names.Queries);
        Add("coredns_cache_hits_total", "Answers from the cache.", () => names.CacheHits);
        Add("coredns_forward_requests_total", "Questions to the machine's resolvers.", () => names.Forwarded);
        Add("keelson_dns_dropped_total", "Messages that were no query, or beyond a limit.", () => names.Dropped);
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
