using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Rpc.Traces;
using Keelson.StoreServer.Metrics;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Metrics;

/// <summary>Goal: a collector gets the calls that are sampled, and only those.</summary>
internal sealed class CallTracerTests
{
    private const string Trace = "4bf92f3577b34da6a3ce929d0e0e4736";
    private const string Caller = "00f067aa0ba902b7";

    private readonly ConcurrentQueue<ResourceSpans> _received = new();
    private RpcServer _collector = null!;

    [SetUp]
    public async Task SetUp()
    {
        _received.Clear();
        var router = new Router();
        router.AddUnary("opentelemetry.proto.collector.trace.v1.TraceService", "Export",
            new MessageUnaryHandler<ExportTraceServiceRequest, ExportTraceServiceResponse>(
                ExportTraceServiceRequest.Parser,
                (_, request) =>
                {
                    foreach (ResourceSpans spans in request.ResourceSpans)
                    {
                        _received.Enqueue(spans);
                    }

                    return new ValueTask<RpcResult<ExportTraceServiceResponse>>(new ExportTraceServiceResponse());
                }));
        _collector = new RpcServer(
            new RpcServerOptions { Listen = [ListenAddress.Tcp(new IPEndPoint(IPAddress.Loopback, 0), null)] }, router);
        await _collector.StartAsync();
    }

    [TearDown]
    public async Task TearDown() => await _collector.DisposeAsync();

    [Test]
    public async Task Calls_ThatAreSampled_ReachTheCollector()
    {
        await using TestNode node = await StartAsync("1000000");
        await node.SendBytesAsync("/etcdserverpb.KV/Range", default);
        Span span = await WaitAsync();
        Assert.Multiple(() =>
        {
            Assert.That(_received.First().Resource.Attributes.Select(static attribute => attribute.Value.StringValue),
                Is.EqualTo(["etcd", "one"]));
            Assert.That(span.Name, Is.EqualTo("etcdserverpb.KV/Range"));
            Assert.That((span.TraceId.Length, span.SpanId.Length, span.ParentSpanId.Length), Is.EqualTo((16, 8, 0)));
            Assert.That(span.EndTimeUnixNano, Is.GreaterThanOrEqualTo(span.StartTimeUnixNano));
            Assert.That(span.Attributes.Single(
                static attribute => attribute.Key == "rpc.grpc.status_code").Value.IntValue,
                Is.EqualTo((long)StatusCode.InvalidArgument));
            Assert.That(span.Status.Code, Is.EqualTo(SpanStatus.Types.SpanStatusCode.Error));
        });
    }

    [Test]
    public async Task Calls_OfTracedClients_BelongToTheirTraces()
    {
        await using TestNode node = await StartAsync("0");
        await CallAsync(node, "00");
        await CallAsync(node, "01");
        Span span = await WaitAsync();
        Assert.That(Convert.ToHexStringLower(span.TraceId.Span), Is.EqualTo(Trace));
        Assert.That(Convert.ToHexStringLower(span.ParentSpanId.Span), Is.EqualTo(Caller));
        IEnumerable<ScopeSpans> all = _received.SelectMany(static spans => spans.ScopeSpans);
        Assert.That(all.Sum(static spans => spans.Spans.Count), Is.EqualTo(1));
    }

    [TestCase($"00-{Trace}-{Caller}-01", true)]
    [TestCase($"cc-{Trace}-{Caller}-01-later", true)]
    [TestCase($"00-{Trace}-{Caller}-01-later", false)]
    [TestCase($"ff-{Trace}-{Caller}-01", false)]
    [TestCase($"00-00000000000000000000000000000000-{Caller}-01", false)]
    [TestCase($"00-{Trace}-{Caller}", false)]
    [TestCase($"00-{Trace}-{Caller}-0x", false)]
    [TestCase("", false)]
    [TestCase(null, false)]
    public void Parent_OfAnyText_IsReadOrNone(string? text, bool isOne) =>
        Assert.That(TraceParent.Parse(text), isOne ? Is.Not.Null : Is.Null);

    private Task<TestNode> StartAsync(string rate) => TestNode.StartAsync(
        "--enable-distributed-tracing", "--distributed-tracing-address", _collector.EndPoints[0].ToString()!,
        "--distributed-tracing-instance-id", "one", "--distributed-tracing-sampling-rate", rate);

    private static async Task CallAsync(TestNode node, string flags)
    {
        await using ByteStream stream = node.Channel.OpenStream("/etcdserverpb.KV/Range", new EtcdCallOptions
        {
            Metadata = [new(TraceParent.Key, $"00-{Trace}-{Caller}-{flags}")],
        });
        stream.Begin().Write(new Etcd.RangeRequest { Key = ByteString.CopyFromUtf8("k") }.ToByteArray());
        await stream.SendAsync();
        await stream.CompleteSendingAsync();
        while (await stream.ReadAsync() is not null)
        {
        }
    }

    private async Task<Span> WaitAsync()
    {
        await TestWait.UntilAsync(() => !_received.IsEmpty, "a span");
        return _received.First().ScopeSpans[0].Spans[0];
    }
}
