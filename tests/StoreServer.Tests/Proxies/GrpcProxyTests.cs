using System.Text;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.EtcdServer.Proxies;
using Keelson.Rpc;
using Keelson.StoreServer.Options;
using Keelson.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests.Proxies;

/// <summary>A proxy with the namespace "team/" in front of one member.</summary>
internal sealed class GrpcProxyTests
{
    private static readonly EtcdCallOptions Patient = new() { Timeout = TimeSpan.FromSeconds(30) };

    private TestNode _node = null!;
    private GrpcProxy _proxy = null!;
    private EtcdChannel _channel = null!;

    [SetUp]
    public async Task SetUp()
    {
        _node = await TestNode.StartAsync();
        _proxy = await GrpcProxy.StartAsync(OptionsOf("first:1"), NullLogger.Instance);
        _channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [new Uri($"http://{_proxy.EndPoint}")] });
    }

    [TearDown]
    public async Task TearDown()
    {
        _channel.Dispose();
        await _proxy.DisposeAsync();
        await _node.DisposeAsync();
    }

    [Test]
    public async Task Keys_OfAllCalls_StayInTheNamespace()
    {
        await PutAtMemberAsync("other");
        await PutAtMemberAsync("zoo");
        var put = new RequestOp { RequestPut = new() { Key = Text("a") } };
        var all = new RequestOp { RequestRange = new() { Key = Text("\0"), RangeEnd = Text("\0") } };
        var txn = new TxnRequest
        {
            Compare = { new Compare { Key = Text("other"), Version = 0 } },
            Success = { put, new RequestOp { RequestTxn = new() { Success = { all } } } },
        };
        TxnResponse done = await CallAsync("/etcdserverpb.KV/Txn", txn, TxnResponse.Parser);
        Assert.That(done.Responses[1].ResponseTxn.Responses[0].ResponseRange.Kvs.Single().Key, Is.EqualTo(Text("a")));

        var grant = new LeaseGrantRequest { ID = 7, TTL = 60 };
        await CallAsync("/etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.Parser);
        LockResponse held = await CallAsync(
            "/v3lockpb.Lock/Lock", new LockRequest { Name = Text("b"), Lease = 7 }, LockResponse.Parser);
        Assert.That(held.Key, Is.EqualTo(Text("b/7")));
        Assert.That(await KeysAtMemberAsync(), Is.EqualTo("other team/a team/b/7 zoo"));

        var deletion = new DeleteRangeRequest { Key = Text("\0"), RangeEnd = Text("\0") };
        await CallAsync("/etcdserverpb.KV/DeleteRange", deletion, DeleteRangeResponse.Parser);
        Assert.That(await KeysAtMemberAsync(), Is.EqualTo("other zoo"));
    }

    [Test]
    public async Task Watches_OfTheSameKey_ShareOneAtTheMember()
    {
        await using ByteStream first = await WatchAsync(new() { Key = Text("a") });
        await using ByteStream second = await WatchAsync(new() { Key = Text("a"), WatchId = 9 });
        Assert.That(await GetAsync("/metrics"), Does.Contain("etcd_debugging_mvcc_watcher_total 1\n"));
        Assert.That(await GetAsync("/proxy/metrics"), Does.Contain("etcd_grpc_proxy_watchers_coalescing_total 1\n"));
        await PutAtMemberAsync("team/a");
        Assert.That((await NextAsync(first)).Events.Single().Kv.Key, Is.EqualTo(Text("a")));
        Assert.That((await NextAsync(second)).WatchId, Is.EqualTo(9));

        await first.SendAsync(new WatchRequest { CancelRequest = new() });
        Assert.That((await NextAsync(first)).Canceled, Is.True);
        await PutAtMemberAsync("team/a");
        Assert.That((await NextAsync(second)).Events.Single().Kv.Version, Is.EqualTo(2));
    }

    [Test]
    public async Task Watch_FromARevision_GetsThePast_AndTellsItsProgress()
    {
        await PutAtMemberAsync("team/a");
        await PutAtMemberAsync("other");
        await using ByteStream now = await WatchAsync(new() { Key = Text("a") });
        await using ByteStream past = await WatchAsync(new() { Key = Text("a"), StartRevision = 1 });
        Assert.That((await NextAsync(past)).Events.Single().Kv.ModRevision, Is.EqualTo(2));
        await now.SendAsync(new WatchRequest { ProgressRequest = new() });
        WatchResponse progress = await NextAsync(now);
        Assert.That((progress.WatchId, progress.Header.Revision), Is.EqualTo((-1L, 3L)));
    }

    [Test]
    public async Task Member_ThatStops_EndsWatchesSoThatClientsResume()
    {
        await using ByteStream watch = await WatchAsync(new() { Key = Text("a") });
        Assert.That(await GetAsync("/health"), Does.Contain("true"));
        await _node.Node.StopAsync("test");
        Assert.That(await watch.ReadAsync(), Is.Null);
        Assert.That(watch.Status?.Code, Is.EqualTo(StatusCode.Unavailable));
    }

    [Test]
    public async Task Proxies_WithTheSamePrefix_ListEachOtherWhileTheyRun()
    {
        await using (await GrpcProxy.StartAsync(OptionsOf("second:1", "proxies"), NullLogger.Instance))
        await using (GrpcProxy third = await GrpcProxy.StartAsync(OptionsOf("third:1", "proxies"), NullLogger.Instance))
        {
            using var channel = new EtcdChannel(new() { Endpoints = [new Uri($"http://{third.EndPoint}")] });
            Assert.That(() => ListAsync(channel), Is.EqualTo("second:1 third:1").After(20_000, 10));
        }

        Assert.That(await KeysAtMemberAsync(), Is.Empty);
        Assert.That(await ListAsync(_channel), Is.EqualTo("first:1"));
    }

    [Test]
    public async Task Read_ThatWentBackInTime_IsMadeAgainAsALinearizableOne()
    {
        var order = new MonotonicReads();
        byte[] request = new RangeRequest { Key = Text("a"), Serializable = true }.ToByteArray();
        await order.CallAsync("/etcdserverpb.KV/Put", [], static _ => RespondAt(9));
        RpcResult<byte[]> response = await order.CallAsync(
            "/etcdserverpb.KV/Range",
            request,
            static sent => RespondAt(RangeRequest.Parser.ParseFrom(sent).Serializable ? 8 : 10));
        Assert.That(RangeResponse.Parser.ParseFrom(response.Value).Header.Revision, Is.EqualTo(10));

        static ValueTask<RpcResult<byte[]>> RespondAt(long revision) =>
            new(new RangeResponse { Header = new() { Revision = revision } }.ToByteArray());
    }

    [Test]
    public async Task LargeResponse_WhileTheMemoryIsTaken_WaitsForIt_AndASmallOneDoesNot()
    {
        const string Range = "/etcdserverpb.KV/Range";
        var put = new PutRequest { Key = Text("large"), Value = ByteString.CopyFrom(new byte[1_000_000]) };
        await CallAsync("/etcdserverpb.KV/Put", put, PutResponse.Parser);
        Task<RangeResponse> large;
        using (await _proxy.Gates.Responses.EnterAsync(long.MaxValue, default))
        {
            large = CallAsync(Range, new RangeRequest { Key = put.Key }, RangeResponse.Parser);
            await TestWait.UntilAsync(() => _proxy.Gates.WideWaiting == 1, "the response to wait for memory");
            var small = new RangeRequest { Key = put.Key, KeysOnly = true };
            Assert.That((await CallAsync(Range, small, RangeResponse.Parser)).Count, Is.EqualTo(1));
        }

        Assert.That((await large).Kvs.Single().Value, Is.EqualTo(put.Value));
        await TestWait.UntilAsync(
            () => _proxy.Gates.Responses.Free == _proxy.Gates.Responses.Capacity, "all memory to be released");
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private static async Task<WatchResponse> NextAsync(ByteStream stream) =>
        (await stream.ReadAsync(WatchResponse.Parser)).Message ?? throw new IOException($"{stream.Status}");

    private static async Task<string> ListAsync(EtcdChannel channel)
    {
        RpcResult<MemberListResponse> list = await channel.CallAsync(
            ProxyMembers.ListPath, new MemberListRequest(), MemberListResponse.Parser, Patient);
        return string.Join(' ', list.Value!.Members.SelectMany(static member => member.ClientURLs));
    }

    private GrpcProxyOptions OptionsOf(string advertised, string resolverPrefix = "") => new()
    {
        Serving = new StoreServerOptions { ListenClientUrls = [EndpointUrl.Parse("http://127.0.0.1:0", out _)!] },
        Members = new EtcdChannelOptions { Endpoints = [_node.Uri] },
        Namespace = "team/",
        Advertised = advertised,
        ResolverPrefix = resolverPrefix,
        ResolverSeconds = 60,
    };

    private Task<string> GetAsync(string path) => _node.Http.GetStringAsync(new Uri($"http://{_proxy.EndPoint}{path}"));

    private async Task<ByteStream> WatchAsync(WatchCreateRequest create)
    {
        ByteStream stream = _channel.OpenStream(WatchFeed.Path, Patient);
        await stream.SendAsync(new WatchRequest { CreateRequest = create });
        WatchResponse created = await NextAsync(stream);
        Assert.That((created.Created, created.WatchId), Is.EqualTo((true, create.WatchId)));
        return stream;
    }

    private async Task<TResponse> CallAsync<TRequest, TResponse>(
        string path, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        RpcResult<TResponse> result = await _channel.CallAsync(path, request, parser, Patient);
        Assert.That(result.Status, Is.EqualTo(RpcStatus.OK));
        return result.Value!;
    }

    private async Task PutAtMemberAsync(string key) =>
        await _node.Node.KeyValues!.PutAsync(new PutCommand(Encoding.UTF8.GetBytes(key), default), default);

    private async Task<string> KeysAtMemberAsync()
    {
        var all = new RangeRequest { Key = Text("\0"), RangeEnd = Text("\0") };
        RangeResponse found = await _node.CallAsync("/etcdserverpb.KV/Range", all, RangeResponse.Parser);
        return string.Join(' ', found.Kvs.Select(static each => each.Key.ToStringUtf8()));
    }
}
