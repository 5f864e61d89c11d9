using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Handlers;

/// <summary>
/// Goal: the messages on a watch stream are those of etcd (etcd 3.5, v3rpc/watch.go). The guarantees of the hub have
/// their own tests.
/// </summary>
internal sealed class WatchHandlerTests
{
    private TestNode _node = null!;

    [SetUp]
    public async Task SetUp() => _node = await TestNode.StartAsync();

    [TearDown]
    public async Task TearDown() => await _node.DisposeAsync();

    [Test]
    public async Task Watch_FromARevision_GetsCreatedThenEvents()
    {
        await PutAsync("a", "1");
        await PutAsync("a", "2");
        await using ByteStream stream = OpenWatch();
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("a"), StartRevision = 2, PrevKv = true });
        WatchResponse created = await ReadAsync(stream);
        WatchResponse events = await ReadAsync(stream);
        Assert.Multiple(() =>
        {
            Assert.That(created.Created, Is.True);
            Assert.That(created.Header.Revision, Is.EqualTo(3));
            Assert.That(created.Header.ClusterId, Is.Not.Zero);
            Assert.That(created.Header.RaftTerm, Is.EqualTo(1));
            Assert.That(events.Events.Select(candidate => candidate.Kv.ModRevision), Is.EqualTo(new[] { 2L, 3L }));
            Assert.That(events.Events[1].PrevKv.Value.ToStringUtf8(), Is.EqualTo("1"));
        });
    }

    [Test]
    public async Task Watch_Live_GetsWhatIsWrittenLater()
    {
        await using ByteStream stream = OpenWatch();
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("a") });
        await ReadAsync(stream);
        await PutAsync("b", "1");
        await PutAsync("a", "1");
        WatchResponse events = await ReadAsync(stream);
        Assert.Multiple(() =>
        {
            Assert.That(events.Events.Single().Kv.Key.ToStringUtf8(), Is.EqualTo("a"));
            Assert.That(events.Header.Revision, Is.EqualTo(3));
        });
    }

    [Test]
    public async Task Watch_WithAnEmptyRange_IsCreatedAndCanceledAtOnce()
    {
        await using ByteStream stream = OpenWatch();
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("b"), RangeEnd = Utf8("a") });
        WatchResponse refused = await ReadAsync(stream);
        Assert.Multiple(() =>
        {
            Assert.That(refused.Created, Is.True);
            Assert.That(refused.Canceled, Is.True);
            Assert.That(refused.WatchId, Is.EqualTo(-1));
            Assert.That(refused.CancelReason, Is.EqualTo("mvcc: watcher range is empty"));
        });
    }

    [Test]
    public async Task Watch_BelowTheCompactRevision_EndsWithIt()
    {
        await PutAsync("a", "1");
        await PutAsync("a", "2");
        await _node.CallAsync(
            "/etcdserverpb.KV/Compact", new CompactionRequest { Revision = 3 }, CompactionResponse.Parser);
        await using ByteStream stream = OpenWatch();
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("a"), StartRevision = 2 });
        WatchResponse created = await ReadAsync(stream);
        WatchResponse canceled = await ReadAsync(stream);
        Assert.Multiple(() =>
        {
            Assert.That(created.Canceled, Is.False);
            Assert.That(canceled.Canceled, Is.True);
            Assert.That(canceled.CompactRevision, Is.EqualTo(3));
            Assert.That(canceled.CancelReason, Is.Empty);
        });
    }

    [Test]
    public async Task Watch_Canceled_IsConfirmed_AndTheOthersReportProgress()
    {
        await using ByteStream stream = OpenWatch();
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("a") });
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("b") });
        long first = (await ReadAsync(stream)).WatchId;
        await ReadAsync(stream);
        await stream.SendAsync(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = first } });
        WatchResponse canceled = await ReadAsync(stream);
        await stream.SendAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() });
        WatchResponse progress = await ReadAsync(stream);
        Assert.Multiple(() =>
        {
            Assert.That(canceled.Canceled, Is.True);
            Assert.That(canceled.WatchId, Is.EqualTo(first));
            Assert.That(progress.WatchId, Is.EqualTo(-1));
            Assert.That(progress.Header.Revision, Is.EqualTo(1));
        });
    }

    [Test]
    public async Task Stream_HalfClosed_Continues()
    {
        await using ByteStream stream = OpenWatch();
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("a") });
        await ReadAsync(stream);
        await stream.CompleteSendingAsync();
        await PutAsync("a", "1");
        Assert.That((await ReadAsync(stream)).Events, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Stream_WhenTheNodeStops_EndsAtOnce()
    {
        await using ByteStream stream = OpenWatch();
        await SendAsync(stream, new WatchCreateRequest { Key = Utf8("a") });
        await ReadAsync(stream);
        // .NET drops the trailers of a call whose request is open when the connection closes (10.0, Http2Stream).
        await stream.CompleteSendingAsync();
        await _node.Node.StopAsync("test");
        Assert.That(await stream.ReadAsync(), Is.Null);
        Assert.That(stream.Status, Is.EqualTo(EtcdErrors.ServerStopped));
    }

    [Test]
    public async Task Stream_WithManyWatches_DelaysNothing()
    {
        const int Watches = 2000;
        await using ByteStream stream = OpenWatch();
        Task sending = Task.Run(async () =>
        {
            for (int count = 0; count < Watches; count++)
            {
                await SendAsync(stream, new WatchCreateRequest { Key = Utf8("a") });
            }
        });
        for (int count = 0; count < Watches; count++)
        {
            Assert.That((await ReadAsync(stream)).Created, Is.True);
        }

        await sending;
        await PutAsync("a", "1");
        for (int count = 0; count < Watches; count++)
        {
            Assert.That((await ReadAsync(stream)).Events, Has.Count.EqualTo(1));
        }
    }

    private static ByteString Utf8(string text) => ByteString.CopyFromUtf8(text);

    private static async Task SendAsync(ByteStream stream, WatchCreateRequest create) =>
        Assert.That(await stream.SendAsync(new WatchRequest { CreateRequest = create }), Is.True);

    private static async Task<WatchResponse> ReadAsync(ByteStream stream)
    {
        (RpcStatus status, WatchResponse? response) = await stream.ReadAsync(WatchResponse.Parser);
        Assert.That(response, Is.Not.Null, $"{status} {stream.Status}");
        return response!;
    }

    private ByteStream OpenWatch() => _node.Channel.OpenStream(
        "/etcdserverpb.Watch/Watch", new EtcdCallOptions { Timeout = TimeSpan.FromSeconds(60) });

    private Task PutAsync(string key, string value) => _node.CallAsync(
        "/etcdserverpb.KV/Put", new PutRequest { Key = Utf8(key), Value = Utf8(value) }, PutResponse.Parser);
}
