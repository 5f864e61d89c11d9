using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Keelson.Base.Codec;
using Keelson.Base.Tasks;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Traces;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Metrics;

/// <summary>
/// Exports the served calls and their durations to an OpenTelemetry collector (etcd 3.5, embed/config_tracing.go).
/// Spans are dropped when the collector does not keep up.
/// </summary>
internal sealed class CallTracer : IDisposable
{
    private const int WaitingMax = 8192;
    private const int BatchSpansMax = 512;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private static readonly Method<ExportTraceServiceRequest, ExportTraceServiceResponse> Export =
        MessageMethod.Create<ExportTraceServiceRequest, ExportTraceServiceResponse>(
            MethodType.Unary, "/opentelemetry.proto.collector.trace.v1.TraceService/Export",
            ExportTraceServiceResponse.Parser);

    private readonly Channel<Span> _ended = Channel.CreateBounded<Span>(
        new BoundedChannelOptions(WaitingMax) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    private readonly StoreServerOptions _options;
    private readonly ILogger _logger;
    private readonly EtcdChannel _collector;
    private bool _isLost;

    public CallTracer(StoreServerOptions options, ILogger logger)
    {
        _options = options;
        _logger = logger;
        _collector = new EtcdChannel(new EtcdChannelOptions
        {
            Endpoints = [new Uri($"http://{IPText.Expand(options.TracingAddress)}")],
        });
    }

    /// <summary>Null for a call that is not sampled: its client decides, or else random sampling.</summary>
    public Span? Begin(RpcCall call)
    {
        var parent = TraceParent.Parse(call.GetMetadata(TraceParent.Key));
        if (!(parent?.IsSampled ?? Random.Shared.Next(StoreServerOptions.TracingRateMax) < _options.TracingRate))
        {
            return null;
        }

        return new Span
        {
            TraceId = parent?.Trace ?? MakeId(16),
            SpanId = MakeId(8),
            ParentSpanId = parent?.Span ?? ByteString.Empty,
            Name = call.Method[1..],
            Kind = Span.Types.SpanKind.Server,
            StartTimeUnixNano = Now(),
        };
    }

    public void End(Span span, Rpc.StatusCode code)
    {
        int slash = span.Name.IndexOf('/', StringComparison.Ordinal);
        span.EndTimeUnixNano = Now();
        span.Attributes.Add(Text("rpc.system", "grpc"));
        span.Attributes.Add(Text("rpc.service", span.Name[..slash]));
        span.Attributes.Add(Text("rpc.method", span.Name[(slash + 1)..]));
        span.Attributes.Add(new KeyValue
        {
            Key = "rpc.grpc.status_code",
            Value = new AnyValue { IntValue = (int)code },
        });
        if (code != Rpc.StatusCode.OK)
        {
            span.Status = new SpanStatus { Code = SpanStatus.Types.SpanStatusCode.Error };
        }

        _ended.Writer.TryWrite(span);
    }

    /// <summary>Sends the finished spans once a second, and the rest when the server stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(Interval, stopping).IgnoreCancellation();
            while (TakeBatch() is { Count: > 0 } spans)
            {
                await SendAsync(spans);
            }
        }
    }

    public void Dispose() => _collector.Dispose();

    private List<Span> TakeBatch()
    {
        List<Span> spans = [];
        while (spans.Count < BatchSpansMax && _ended.Reader.TryRead(out Span? span))
        {
            spans.Add(span);
        }

        return spans;
    }

    private async Task SendAsync(List<Span> spans)
    {
        var scope = new ScopeSpans { Scope = new InstrumentationScope { Name = "keelson" } };
        scope.Spans.AddRange(spans);
        var resource = new ResourceSpans { Resource = new Resource() };
        resource.Resource.Attributes.Add(Text("service.name", _options.TracingServiceName));
        if (_options.TracingInstanceId.Length > 0)
        {
            resource.Resource.Attributes.Add(Text("service.instance.id", _options.TracingInstanceId));
        }

        resource.ScopeSpans.Add(scope);
        var request = new ExportTraceServiceRequest { ResourceSpans = { resource } };
        RpcStatus status = (await _collector.CallAsync(
            Export, request, new EtcdCallOptions { Timeout = Timeout, Retry = RetryRule.Never })).Status;
        if (!status.IsOK && !_isLost)
        {
            _logger.CannotSendTraces(_options.TracingAddress, status.Message ?? "");
        }

        _isLost = !status.IsOK;
    }

    private static KeyValue Text(string key, string value) =>
        new() { Key = key, Value = new AnyValue { StringValue = value } };

    private static ByteString MakeId(int bytes)
    {
        var id = new byte[bytes];
        Random.Shared.NextBytes(id);
        return ByteString.CopyFrom(id);
    }

    private static ulong Now() =>
        (ulong)(DateTime.UtcNow - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
}
