using System.Net.WebSockets;
using System.Text;
using Google.Protobuf;
using Keelson.Etcd;

namespace Keelson.StoreServer.Tests.Gateway;

/// <summary>Streams of the JSON gateway over a WebSocket, as programs in a browser or in Node.js use them.</summary>
internal sealed class WebSocketTests
{
    private TestNode _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _node = await TestNode.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _node.DisposeAsync();

    [Test]
    public async Task Watches_SeveralOnOneSocket_SendTheirEvents()
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(Address("/v3/watch"), Limit());
        await SendAsync(socket, """{"create_request":{"key":"YQ=="}}""");
        Assert.That(await ReceiveAsync(socket), Does.StartWith("""{"result":{"header":""").And.Contain("created"));
        await SendAsync(socket, """{"create_request":{"key":"Yg==","watch_id":7}}""");
        Assert.That(await ReceiveAsync(socket), Does.Contain("\"watch_id\":\"7\"").And.Contain("created"));
        await _node.CallAsync(
            "/etcdserverpb.KV/Put", new PutRequest { Key = ByteString.CopyFromUtf8("b") }, PutResponse.Parser);
        Assert.That(await ReceiveAsync(socket), Does.Contain("\"watch_id\":\"7\"").And.Contain("\"key\":\"Yg==\""));

        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, Limit());
        Assert.That(() => _node.Node.Engine.Watches.Counts.Streams, Is.Zero.After(30_000, 20));
    }

    [Test]
    public async Task Close_WhileEventsAreSent_IsAnswered()
    {
        await using TestNode node = await TestNode.StartAsync();
        // More than the buffers of the connection hold.
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFrom(new byte[1 << 20]) };
        for (int count = 0; count < 16; count++)
        {
            await node.CallAsync("/etcdserverpb.KV/Put", put, PutResponse.Parser);
        }

        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{node.Uri.Authority}/v3/watch"), Limit());
        await SendAsync(socket, """{"create_request":{"key":"YQ==","start_revision":1}}""");
        await ReceiveAsync(socket);
        await Task.Delay(300);
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, Limit());
        await Task.Delay(100);

        var buffer = new byte[64 << 10];
        while (socket.CloseStatus is null)
        {
            await socket.ReceiveAsync(buffer, Limit());
        }

        Assert.That(socket.CloseStatus, Is.EqualTo(WebSocketCloseStatus.NormalClosure));
    }

    [Test]
    public async Task Message_ThatIsNoRequest_IsAnsweredWithAnError()
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(Address("/v3/lease/keepalive"), Limit());
        await SendAsync(socket, "{]");
        Assert.That(await ReceiveAsync(socket), Does.StartWith("""{"error":"""));
        await ReceiveAsync(socket);
        Assert.That(socket.CloseStatus, Is.EqualTo(WebSocketCloseStatus.NormalClosure));
    }

    [Test]
    public async Task KeepAlive_ThatWaitsForARequest_IsEndedByAStop()
    {
        await using TestNode node = await TestNode.StartAsync();
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{node.Uri.Authority}/v3/lease/keepalive"), Limit());
        await SendAsync(socket, """{"ID":"1"}""");
        await ReceiveAsync(socket);

        Task stopping = node.Node.StopAsync("test");
        Assert.That(await ReceiveAsync(socket), Does.Contain("server stopped"));
        await ReceiveAsync(socket);
        socket.Abort();
        await stopping;
    }

    [TestCase("/v3/kv/range")]
    [TestCase("/v3/nosuch")]
    [TestCase("/health")]
    public void Socket_ForWhatIsNoStream_IsRefused(string path)
    {
        using var socket = new ClientWebSocket();
        Assert.That(
            async () => await socket.ConnectAsync(Address(path), Limit()), Throws.InstanceOf<WebSocketException>());
    }

    private Uri Address(string path) => new($"ws://{_node.Uri.Authority}{path}");

    private static CancellationToken Limit() => new CancellationTokenSource(TimeSpan.FromSeconds(20)).Token;

    private static Task SendAsync(ClientWebSocket socket, string text) =>
        socket.SendAsync(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, endOfMessage: true, Limit());

    /// <summary>One message; empty when the other side closes.</summary>
    private static async Task<string> ReceiveAsync(ClientWebSocket socket)
    {
        var buffer = new byte[64 << 10];
        WebSocketReceiveResult result = await socket.ReceiveAsync(buffer, Limit());
        Assert.That(result.EndOfMessage);
        return Encoding.UTF8.GetString(buffer, 0, result.Count);
    }
}
