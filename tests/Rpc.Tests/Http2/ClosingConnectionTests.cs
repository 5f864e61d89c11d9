using System.Net.Sockets;
using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Connections;
using Keelson.Rpc.Server.Http2;
using Keelson.Wire;
using Microsoft.AspNetCore.Connections.Features;
using FrameType = Keelson.Wire.FrameType;

namespace Keelson.Rpc.Tests.Http2;

public sealed class ClosingConnectionTests
{
    private const int RefusedStream = 7;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);

    /// <summary>Only then does the client know that it may send the request to another server.</summary>
    [Test]
    public async Task Request_ThatArrivesAsTheConnectionCloses_IsRefused()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        var options = new HttpServerOptions { Listen = [] };
        using var blocks = new BlockPool(0, options.UnsentAnswers);
        using var memory = new ConnectionMemory(blocks, observer: null);
        await using var served = new SocketConnection(await listener.AcceptSocketAsync(), memory);
        using var closing = new Closing();
        served.Features.Set<IConnectionLifetimeNotificationFeature>(closing);
        await using var transport = new NetworkStream(served.Socket);
        var connection = new Http2Connection(served, transport, options, connection =>
        {
            // The request was read, but is not among the open streams yet.
            closing.RequestClose();
            return new Http2Stream<object>(connection, null!);
        });
        Task running = connection.RunAsync(default);
        await client.GetStream().WriteAsync(
            (byte[])[.. Frame.Preface, .. Frame.Write(FrameType.Settings, 0, 0, []), .. Frame.Call(1, "/any")]);
        using var timeout = new CancellationTokenSource(TimeLimit);
        Frame frame;
        do
        {
            frame = await Frame.ReadAsync(client.GetStream(), timeout.Token);
        }
        while (frame.Type != FrameType.ResetStream);

        Assert.That((frame.Stream, frame.Number), Is.EqualTo((1, RefusedStream)));
        await running.WaitAsync(TimeLimit);
    }

    private sealed class Closing : IConnectionLifetimeNotificationFeature, IDisposable
    {
        private readonly CancellationTokenSource _source = new();

        public CancellationToken ConnectionClosedRequested
        {
            get => _source.Token;
            set => throw new NotSupportedException();
        }

        public void RequestClose() => _source.Cancel();

        public void Dispose() => _source.Dispose();
    }
}
