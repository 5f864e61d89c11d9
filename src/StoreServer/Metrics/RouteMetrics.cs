using System.Diagnostics.Metrics;
using Keelson.Rpc;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;

namespace Keelson.StoreServer.Metrics;

/// <summary>
/// What is counted of one RPC method, under the names of go-grpc-prometheus, which etcd's dashboards use. All codes are
/// there from the start, so that the first error of a kind shows as a rise from zero.
/// </summary>
internal sealed class RouteMetrics
{
    private static readonly KeyValuePair<string, object?>[] Codes =
    [
        .. Enum.GetValues<StatusCode>().Order()
            .Select(static code => new KeyValuePair<string, object?>("grpc_code", code.ToString())),
    ];

    private readonly Counter<long> _started;
    private readonly Counter<long> _received;
    private readonly Counter<long> _sent;
    private readonly long[] _handled = new long[Codes.Length];
    private readonly Histogram<double>? _seconds;
    private readonly Histogram<double>[] _rangeSeconds = [];
    private readonly Meter _meter;
    private readonly string? _requestType;
    private readonly Counter<long>? _failures;
    private Histogram<double>? _succeededSeconds;
    private Histogram<double>? _failedSeconds;

    /// <param name="isExtensive">Whether durations are kept too (etcd's --metrics=extensive).</param>
    public RouteMetrics(Meter meter, RpcRoute route, bool isExtensive)
    {
        _meter = meter;
        _requestType = RequestTypeOf(route);
        _failures = StreamNameOf(route) is { } name
            ? meter.CreateCounter<long>(
                "etcd_network_server_stream_failures_total", null,
                "The total number of stream failures from the local server.",
                Labels.Of(new("API", name), new("Type", "receive")))
            : null;
        KeyValuePair<string, object?>[] labels =
        [
            new("grpc_method", route.Method), new("grpc_service", route.Service), new("grpc_type", route.Kind),
        ];
        _started = meter.CreateCounter<long>(
            "grpc_server_started_total", null, "Total number of RPCs started on the server.", labels);
        _received = meter.CreateCounter<long>(
            "grpc_server_msg_received_total", null, "Total number of RPC stream messages received on the server.",
            labels);
        _sent = meter.CreateCounter<long>(
            "grpc_server_msg_sent_total", null, "Total number of gRPC stream messages sent by the server.", labels);
        // One instrument with a measurement for each code: a server has almost a thousand pairs of method and code, and
        // making an instrument for each would be a third of the work of its start.
        meter.CreateObservableCounter(
            "grpc_server_handled_total",
            () => Codes.Select((code, index) => new Measurement<long>(Volatile.Read(ref _handled[index]), code)),
            null, "Total number of RPCs completed on the server, regardless of success or failure.", labels);
        _seconds = isExtensive
            ? meter.CreateBucketed(
                "grpc_server_handling_seconds",
                "Response latency of gRPC that had been application-level handled by the server.",
                Buckets.Calls, labels)
            : null;
        if (route.Path == CallObserver.RangePath)
        {
            _rangeSeconds = [MakeRange(meter, "false"), MakeRange(meter, "true")];
        }
    }

    public void Started() => _started.Add(1);

    public void Received() => _received.Add(1);

    public void Sent() => _sent.Add(1);

    public void Handled(StatusCode code, TimeSpan elapsed)
    {
        Interlocked.Increment(ref _handled[(int)code]);
        _seconds?.Record(elapsed.TotalSeconds);
        if (_rangeSeconds.Length > 0)
        {
            _rangeSeconds[code == StatusCode.OK ? 1 : 0].Record(elapsed.TotalSeconds);
        }

        if (_requestType is not null)
        {
            bool isOK = code == StatusCode.OK;
            ref Histogram<double>? seconds = ref isOK ? ref _succeededSeconds : ref _failedSeconds;
            (seconds ??= MakeRequest(isOK)).Record(elapsed.TotalSeconds);
        }

        // A client that leaves is not a failure (etcd 3.5, v3rpc/util.go: isClientCtxErr).
        if (code is not (StatusCode.OK or StatusCode.Canceled or StatusCode.DeadlineExceeded))
        {
            _failures?.Add(1);
        }
    }

    /// <summary>The name that etcd's log has for the request; null for calls that read or write no data.</summary>
    private static string? RequestTypeOf(RpcRoute route) => route.Unary is null ? null : route.Service switch
    {
        "etcdserverpb.KV" or "etcdserverpb.Lease" or "etcdserverpb.Auth" =>
            route.Method == "Compact" ? "Compaction" : route.Method,
        "etcdserverpb.Maintenance" when route.Method == "Alarm" => route.Method,
        _ => null,
    };

    /// <summary>etcd counts the failures of two kinds of streams (3.5, v3rpc/watch.go, lease.go).</summary>
    private static string? StreamNameOf(RpcRoute route) => route.Method switch
    {
        "Watch" when route.Service == "etcdserverpb.Watch" => "watch",
        "LeaseKeepAlive" => "lease-keepalive",
        _ => null,
    };

    /// <summary>Created at the first request of its kind, since most kinds never occur.</summary>
    private Histogram<double> MakeRequest(bool isOK) => _meter.CreateBucketed(
        "etcd_server_request_duration_seconds", "Response latency distribution in seconds for each type.",
        Buckets.Apply, new("success", isOK ? "true" : "false"), new("type", _requestType));

    private static Histogram<double> MakeRange(Meter meter, string success) => meter.CreateBucketed(
        "etcd_server_range_duration_seconds", "Latency distributions of txn->Range", Buckets.Apply,
        new KeyValuePair<string, object?>("success", success));
}
