using System.Net.Sockets;
using Grpc.Core;
using Keelson.Etcd.Client;

namespace Keelson.Rpc.Tests;

/// <summary>What people read when a call has failed.</summary>
public sealed class CallStatusTests
{
    private static readonly EtcdCallOptions Once = new() { Retry = RetryRule.Never };

    [Test]
    public void Status_OfAConnectionThatTheServerClosed_SaysSo()
    {
        var gone = new IOException("The request was aborted.", new ObjectDisposedException("SslStream"));
        var status = new Status(Grpc.Core.StatusCode.Unavailable, "", new HttpRequestException("An error", gone));
        Assert.That(
            CallStatus.Of(new RpcException(status)).Message,
            Does.StartWith("connection error: the server closed the connection: its log says why"));
    }

    [TestCase(SocketError.Shutdown)]
    [TestCase(SocketError.ConnectionReset)]
    public void Status_OfAWriteAfterTheServerHasClosed_SaysTheSame(SocketError error)
    {
        var write = new IOException("Unable to write data", new SocketException((int)error));
        var status = new Status(Grpc.Core.StatusCode.Unavailable, "", new HttpRequestException("An error", write));
        Assert.That(CallStatus.Of(new RpcException(status)).Message, Does.Contain("that it expects https://"));
    }

    [Test]
    public async Task Status_OfHttpsToAServerWithoutTls_SaysWhatToWrite()
    {
        await using TestServer server = await TestServer.StartAsync();
        using EtcdChannel channel = TestClient.Channel(new Uri($"https://127.0.0.1:{server.Port}"));
        Assert.That(
            (await channel.CallAsync("Echo", 1, Once)).Status.Message, Does.EndWith("https:// may have to be http://"));
    }

    /// <summary>As a server with TLS does with plain connections.</summary>
    [Test]
    public async Task Status_OfHttpToAServerThatEndsTheConnection_SaysWhatItMayExpect()
    {
        await using var server = new FaultyServer(readsRequests: false);
        using EtcdChannel channel = TestClient.Channel(server.Uri);
        Assert.That(
            (await channel.CallAsync("Echo", 1, Once)).Status.Message, Does.Contain("that it expects https://"));
    }
}
