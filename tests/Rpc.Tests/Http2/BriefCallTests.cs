using System.Net.Sockets;
using Keelson.Rpc.Server;
using Keelson.Wire;
using FrameType = Keelson.Wire.FrameType;

namespace Keelson.Rpc.Tests.Http2;

/// <summary>Brief calls stay on the thread that reads their connection, and hold up no ping for long.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BriefCallTests : IDisposable
{
    private const string SocketThread = "keelson sockets";

    private static readonly byte[] Ping = Frame.Write(FrameType.Ping, 0, 0, new byte[8]);

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(20));
    private readonly TcpClient _client = new() { NoDelay = true };

    public void Dispose()
    {
        _client.Dispose();
        _limit.Dispose();
    }

    [Test]
    public async Task Ping_BesideACallThatHangs_IsAcknowledged()
    {
        var response = new TaskCompletionSource<RpcStatus>();
        await using TestServer server = await ConnectAsync(router => router.AddUnary(
            TestServer.Service, "Brief", new UnaryFunction((_, _, _) => new(response.Task)) { IsBrief = true }));

        for (int stream = 1; stream <= 3; stream += 2)
        {
            await SendAsync([.. Ping, .. Call(stream), .. Data(stream, Frame.EndStream)]);
            await ReadUntilAsync(FrameType.Ping);
        }

        response.SetResult(RpcStatus.OK);
        await ReadUntilAsync(FrameType.Data);
    }

    [Test]
    public async Task Stream_ThatIsBrief_ContinuesOnTheSocketsThread([Values] bool isReset)
    {
        var threads = new TaskCompletionSource<List<string?>>(TaskCreationOptions.RunContinuationsAsynchronously);
        async ValueTask<RpcStatus> EchoAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
        {
            List<string?> names = [];
            while (await requests.ReadAsync() is not null)
            {
                names.Add(Thread.CurrentThread.Name);
                responses.Begin();
                await responses.SendAsync();
            }

            threads.SetResult([.. names, Thread.CurrentThread.Name]);
            return RpcStatus.OK;
        }

        await using TestServer server = await ConnectAsync(router =>
            router.AddBidiStream(TestServer.Service, "Brief", new StreamFunction(EchoAsync) { IsBrief = true }));
        await SendAsync([.. Call(1), .. Data(1)]);
        await ReadUntilAsync(FrameType.Data);
        // A connection's first reads run where it was accepted, until one has to wait.
        for (int round = 0; round < 50; round++)
        {
            await SendAsync(Data(1));
            await ReadUntilAsync(FrameType.Data);
        }

        await SendAsync(
            isReset ? Frame.Write(FrameType.ResetStream, 1, 8) : Frame.Write(FrameType.Data, Frame.EndStream, 1, []));
        Assert.That((await threads.Task.WaitAsync(_limit.Token))[^2..], Is.All.EqualTo(SocketThread));
    }

    private static byte[] Call(int stream) => Frame.Call(stream, $"/{TestServer.Service}/Brief");

    private static byte[] Data(int stream, byte flags = 0) =>
        Frame.Write(FrameType.Data, flags, stream, Frame.Message([]));

    private async Task<TestServer> ConnectAsync(Action<Router> routes)
    {
        TestServer server = await TestServer.StartAsync(extra: routes);
        await _client.ConnectAsync(IPAddress.Loopback, server.Port);
        await SendAsync([.. Frame.Preface, .. Frame.Write(FrameType.Settings, 0, 0, []), .. Ping]);
        await ReadUntilAsync(FrameType.Ping);
        return server;
    }

    private ValueTask SendAsync(byte[] bytes) => _client.GetStream().WriteAsync(bytes, _limit.Token);

    private async Task ReadUntilAsync(FrameType type)
    {
        while ((await Frame.ReadAsync(_client.GetStream(), _limit.Token)).Type != type)
        {
            // Settings, window updates and headers.
        }
    }
}
