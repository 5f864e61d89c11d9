using System.Net.Sockets;
using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Connections;
using Keelson.Wire;

namespace Keelson.Rpc.Tests.Http2;

/// <summary>
/// All connections share a budget for what waits in memory. One that ends gives its part back, however it ends.
/// </summary>
public sealed class EndedConnectionTests
{
    private const short InitialWindow = 4;
    private const string Path = $"/{TestServer.Service}/Large";

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);

    [Test]
    public Task Connection_EndsAfterARequest_HoldsNoMemory() =>
        EndAsync([], FrameType.Data);

    [Test]
    public Task Connection_EndsBeforeItsResponseIsRead_HoldsNoMemory() =>
        EndAsync(Frame.Setting(InitialWindow, 0), FrameType.Headers);

    [Test]
    public Task Connection_EndsBecauseOfAViolation_HoldsNoMemory() =>
        EndAsync([], FrameType.Data, [.. Request(3), .. Frame.Write(FrameType.WindowUpdate, 0, 0)]);

    /// <param name="awaited">The part of the first response that is read.</param>
    /// <param name="last">What the client sends before it leaves.</param>
    private static async Task EndAsync(byte[] settings, FrameType awaited, byte[]? last = null)
    {
        ConnectionMemory? memory = null;
        await using TestServer server = await TestServer.StartAsync(extra: router => router.AddUnary(
            TestServer.Service, "Large", new UnaryFunction((call, request, response) =>
            {
                memory = ((RpcExchange)call).Memory;
                response.Write(request.Span);
                return new ValueTask<RpcStatus>(RpcStatus.OK);
            })));
        using (var client = new TcpClient())
        {
            await client.ConnectAsync(IPAddress.Loopback, server.Port);
            NetworkStream stream = client.GetStream();
            await stream.WriteAsync(
                (byte[])[.. Frame.Preface, .. Frame.Write(FrameType.Settings, 0, 0, []), .. settings, .. Request(1)]);
            using var timeout = new CancellationTokenSource(TimeLimit);
            while ((await Frame.ReadAsync(stream, timeout.Token)).Type != awaited)
            {
            }

            await stream.WriteAsync(last ?? []);
        }

        Assert.That(() => memory!.Bytes, Is.Zero.After((int)TimeLimit.TotalMilliseconds, 10));
    }

    private static byte[] Request(int stream) =>
    [
        .. Frame.Call(stream, Path),
        .. Frame.Write(FrameType.Data, Frame.EndStream, stream, Frame.Message(new byte[10_000])),
    ];
}
