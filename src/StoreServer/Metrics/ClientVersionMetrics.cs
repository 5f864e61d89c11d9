using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Keelson.Rpc;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;

namespace Keelson.StoreServer.Metrics;

/// <summary>
/// Counts calls by the client's API version (etcd 3.5, v3rpc/interceptor.go), which shows which clients to upgrade
/// before the server.
/// </summary>
internal sealed class ClientVersionMetrics(Meter meter)
{
    /// <summary>The metadata key with which Go's client sends its release, such as <c>3.5</c>.</summary>
    public const string VersionKey = "client-api-version";

    private const string Unknown = "unknown";

    /// <summary>Clients can send any version, so those beyond this number share one series.</summary>
    private const int VersionsMax = 32;

    private readonly ConcurrentDictionary<string, VersionCounters> _series = new(StringComparer.Ordinal);

    public void Count(RpcRoute route, RpcCall call)
    {
        string version = call.GetMetadata(VersionKey) ?? Unknown;
        if (!_series.TryGetValue(version, out VersionCounters? series))
        {
            series = Add(_series.Count < VersionsMax ? version : Unknown);
        }

        (route.Unary is null ? series.Streams : series.Unary).Add(1);
    }

    private VersionCounters Add(string version) => _series.GetOrAdd(
        version,
        static (version, meter) => new VersionCounters(Make(meter, version, "unary"), Make(meter, version, "stream")),
        meter);

    private static Counter<long> Make(Meter meter, string version, string type) => meter.CreateCounter<long>(
        "etcd_server_client_requests_total", null, "The total number of client requests per client version.",
        Labels.Of(new("client_api_version", version), new("type", type)));

    private sealed record VersionCounters(Counter<long> Unary, Counter<long> Streams);
}
