using System.Net.Sockets;
using Keelson.Etcd.Client;
using Keelson.Rpc.Server;
using Keelson.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Rpc.Tests.Http2;

/// <summary>
/// Frames against the rules of RFC 9113 end the connection or the stream with the error that its sections name. Other
/// clients notice nothing.
/// </summary>
public sealed class RulesTests
{
    private const string Echo = $"/{TestServer.Service}/EchoAll";
    private const string Hold = $"/{TestServer.Service}/Hold";
    private const byte Padded = 8;
    private const byte Priority = 0x20;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(20);

    private TestServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await TestServer.StartAsync(
        TestServer.Options with { StreamWindowBytes = 1 << 16, StreamsPerConnectionMax = 2 },
        static router => router.AddBidiStream(
            TestServer.Service, "Hold", new StreamFunction(static async (call, _, _) =>
            {
                await Task.Delay(Timeout.InfiniteTimeSpan, call.CancellationToken);
                return RpcStatus.OK;
            })));

    [OneTimeTearDown]
    public ValueTask StopAsync() => _server.DisposeAsync();

    private static IEnumerable<TestCaseData> Violations()
    {
        // A call that reads would reopen its window or end its stream, and the frames after that would break no rule.
        byte[] call = Frame.Call(1, Hold);
        yield return Case("data without a stream", 1, Frame.Write(FrameType.Data, 0, 0, [1]));
        yield return Case("data of a stream that was not opened", 1, Frame.Write(FrameType.Data, 0, 1, [1]));
        yield return Case("a server's stream", 1, Frame.Call(2, Echo));
        yield return Case("a frame above the limit", 6, Frame.Write(FrameType.Data, 0, 1, new byte[16_385]));
        yield return Case("headers that go on from nothing", 1, Frame.Write((FrameType)9, Frame.EndHeaders, 1, []));
        yield return Case("headers interrupted", 1, Frame.Write(FrameType.Headers, 0, 1, [0x82]), Ping(8));
        yield return Case("headers that never end", 11, Frame.Write(FrameType.Headers, 0, 1, [0x82]),
            Frame.Write((FrameType)9, 0, 1, []));
        yield return Case("malformed headers", 9, Frame.Write(FrameType.Headers, Frame.EndHeaders, 1, [0x80]));
        yield return Case("a priority that is cut off", 6, Frame.Write(FrameType.Headers, Priority, 1, [0, 0]));
        yield return Case("more padding than payload", 1, call, Frame.Write(FrameType.Data, Padded, 1, [3, 0]));
        yield return Case("more data than allowed", 3, call, Data(1), Data(1), Data(1), Data(1), Data(1));
        yield return Case("data after the end", 5, call, Frame.Write(FrameType.Data, Frame.EndStream, 1, []), Data(1));
        yield return Case("trailers without an end", 1, call, Frame.Call(1, Echo));
        yield return Case("a window of nothing", 1, Frame.Write(FrameType.WindowUpdate, 0, 0));
        yield return Case("a window above the limit", 3, Frame.Write(FrameType.WindowUpdate, 0, int.MaxValue));
        yield return Case("a stream's window above the limit", 3, call,
            Frame.Write(FrameType.WindowUpdate, 1, int.MaxValue));
        yield return Case("an initial window above the limit", 3, Frame.Setting(4, -1));
        yield return Case("settings of odd length", 6, Frame.Write(FrameType.Settings, 0, 0, new byte[5]));
        yield return Case("settings of a stream", 1, Frame.Write(FrameType.Settings, 0, 1, []));
        yield return Case("an answer to settings with some", 6,
            Frame.Write(FrameType.Settings, Frame.Ack, 0, new byte[6]));
        yield return Case("a frame size below the limit", 1, Frame.Setting(5, 100));
        yield return Case("a short ping", 6, Ping(7));
        yield return Case("the end of no stream", 1, Frame.Write(FrameType.ResetStream, 0, 8));
        yield return Case("a promise of a client", 1, Frame.Write((FrameType)5, 0, 1, new byte[4]));
    }

    [TestCaseSource(nameof(Violations))]
    public async Task Connection_BreaksARule_EndsWithItsError(int error, byte[][] frames)
    {
        using TcpClient client = await ConnectAsync(frames);
        Frame last = await FindAsync(client, FrameType.GoAway);
        Assert.That(last.Payload.Span[^1], Is.EqualTo(error));
        using EtcdChannel channel = TestClient.Channel(_server.Uri);
        Assert.That((await channel.CallAsync("Echo", 7)).Value?.ID, Is.EqualTo(7));
    }

    [TestCase("no path", ":method=POST :scheme=http content-type=application/grpc")]
    [TestCase("two paths", ":method=POST :scheme=http :path=/a :path=/b")]
    [TestCase("an unknown pseudo-header", ":method=POST :scheme=http :path=/a :x=1")]
    [TestCase("a pseudo-header at the end", ":method=POST :scheme=http a=b :path=/a")]
    [TestCase("a capital", ":method=POST :scheme=http :path=/a Te=trailers")]
    [TestCase("a header of HTTP/1.1", ":method=POST :scheme=http :path=/a connection=close")]
    [TestCase("a line break", ":method=POST :scheme=http :path=/a b=c\r\n")]
    public async Task Request_BreaksARule_EndsItsStreamOnly(string what, string headers)
    {
        using TcpClient client = await ConnectAsync(Headers(1, headers), Frame.Call(3, Echo), Message(3));
        Frame reset = await FindAsync(client, FrameType.ResetStream);
        Assert.That((reset.Stream, reset.Number), Is.EqualTo((1, 1)), what);
        Assert.That((await FindAsync(client, FrameType.Data)).Stream, Is.EqualTo(3));
    }

    [Test]
    public async Task Request_AboveTheLimitOfStreams_IsRefused()
    {
        using TcpClient client = await ConnectAsync(Frame.Call(1, Echo), Frame.Call(3, Echo), Frame.Call(5, Echo));
        Frame reset = await FindAsync(client, FrameType.ResetStream);
        Assert.That((reset.Stream, reset.Number), Is.EqualTo((5, 7)));
    }

    /// <summary>As gRPC's C core does with calls whose time is over before it has sent them.</summary>
    [Test]
    public async Task Reset_OfAStreamThatWasNotOpened_IsIgnored()
    {
        using TcpClient client = await ConnectAsync(
            Frame.Call(1, Echo), Frame.Write(FrameType.ResetStream, 5, 8), Message(1), Frame.Call(7, Echo), Message(7));
        Frame[] responses = [await FindAsync(client, FrameType.Data), await FindAsync(client, FrameType.Data)];
        Assert.That(responses.Select(static response => response.Stream), Is.EquivalentTo([1, 7]));
    }

    /// <summary>Its client has given it up meanwhile, and may send it again.</summary>
    [Test]
    public async Task Call_WhoseTimeIsOverWhenItsTurnComes_IsNotMade()
    {
        var time = new FakeTimeProvider();
        int made = 0;
        await using TestServer server = await TestServer.StartAsync(
            TestServer.Options with { Time = time },
            router => router.AddUnary(TestServer.Service, "Slow", new BriefFunction(() =>
            {
                made++;
                time.Advance(TimeSpan.FromSeconds(1));
            })));
        string headers = $":method=POST :scheme=http :path=/{TestServer.Service}/Slow content-type=application/grpc";
        byte[] body = Frame.Message([]);
        using TcpClient client = await ConnectAsync(
            server,
            [
                Headers(1, headers), Frame.Write(FrameType.Data, Frame.EndStream, 1, body),
                Headers(3, $"{headers} grpc-timeout=900m"), Frame.Write(FrameType.Data, Frame.EndStream, 3, body),
                Headers(5, headers), Frame.Write(FrameType.Data, Frame.EndStream, 5, body),
            ]);
        Frame response;
        do
        {
            response = await FindAsync(client, FrameType.Headers);
        }
        while (response.Stream != 5);

        Assert.That(made, Is.EqualTo(2));
    }

    /// <summary>As in the attack "rapid reset" (CVE-2023-44487).</summary>
    [Test]
    public async Task Requests_EndedAtOnce_AreLimitedWhileTheyRun()
    {
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using TestServer server = await TestServer.StartAsync(
            TestServer.Options with { StreamsPerConnectionMax = 2 },
            router => router.AddBidiStream(TestServer.Service, "Hold", new StreamFunction(async (_, _, _) =>
            {
                await released.Task;
                return RpcStatus.OK;
            })));
        byte[][] calls = [.. Enumerable.Range(0, 5).SelectMany(static call => new[]
        {
            Frame.Call((2 * call) + 1, $"/{TestServer.Service}/Hold"),
            Frame.Write(FrameType.ResetStream, (2 * call) + 1, 8),
        })];
        using TcpClient client = await ConnectAsync(server, calls);
        Assert.That((await FindAsync(client, FrameType.GoAway)).Payload.Span[^1], Is.EqualTo(11));
        released.SetResult();
        await server.Server.StopAsync(TimeLimit).WaitAsync(TimeLimit);
    }

    [Test]
    public async Task Response_WindowOfAFewBytes_ComesInParts()
    {
        using TcpClient client = await ConnectAsync(Frame.Setting(4, 3), Frame.Call(1, Echo), Message(1));
        NetworkStream connection = client.GetStream();
        var received = new List<byte>();
        while (received.Count < 8)
        {
            Frame part = await FindAsync(client, FrameType.Data);
            Assert.That(part.Payload.Length, Is.LessThanOrEqualTo(3));
            received.AddRange(part.Payload.ToArray());
            await connection.WriteAsync(Frame.Write(FrameType.WindowUpdate, 1, part.Payload.Length));
        }

        Assert.That(received, Is.EqualTo(Frame.Message([1, 2, 3])));
    }

    /// <summary>As clients with gRPC's C core do, which ask how fast the connection is while they read.</summary>
    [Test]
    public async Task Response_ToAClientOfLongFramesAndPings_ArrivesCompletely()
    {
        const int Messages = 16;
        const int MessageBytes = 4 << 20;
        await using TestServer server = await TestServer.StartAsync(extra: static router =>
            router.AddServerStream(TestServer.Service, "Long", new StreamFunction(static async (_, _, responses) =>
            {
                var message = new byte[MessageBytes];
                for (int count = 0; count < Messages && await responses.SendAsync(message); count++)
                {
                }

                return RpcStatus.OK;
            })));
        byte[] call = [.. Frame.Call(1, $"/{TestServer.Service}/Long"), .. Frame.Write(
            FrameType.Data, Frame.EndStream, 1, Frame.Message([]))];
        using TcpClient client = await ConnectAsync(server, [
            Frame.Setting(5, (1 << 24) - 1), Frame.Setting(4, int.MaxValue),
            Frame.Write(FrameType.WindowUpdate, 0, 1 << 30), call]);
        long received = 0;
        while (received < (long)Messages * (MessageBytes + Frame.PrefixBytes))
        {
            received += (await FindAsync(client, FrameType.Data)).Payload.Length;
            await client.GetStream().WriteAsync(Ping(8));
        }
    }

    [Test]
    public async Task Data_WithPadding_IsReadWithoutIt()
    {
        byte[] padded = [2, .. Frame.Message([1, 2, 3]), 0, 0];
        using TcpClient client =
            await ConnectAsync(Frame.Call(1, Echo), Frame.Write(FrameType.Data, Padded, 1, padded));
        Assert.That((await FindAsync(client, FrameType.Data)).Payload.ToArray(), Is.EqualTo(Frame.Message([1, 2, 3])));
    }

    /// <summary>The windows are much smaller than what is sent, so they must open again.</summary>
    [Test]
    public async Task Data_ManyTimesTheWindow_ArrivesCompletely()
    {
        using EtcdChannel channel = TestClient.Channel(_server.Uri);
        await using ByteStream stream = channel.Open("EchoAll");
        var message = new byte[40_000];
        for (int count = 0; count < 200; count++)
        {
            await stream.SendAsync(message);
            Assert.That((await stream.ReadAsync())?.Length, Is.EqualTo(message.Length));
        }
    }

    /// <summary>A client that asks for responses and reads none must not fill the memory.</summary>
    [Test]
    public async Task Pings_NobodyReadsTheAnswers_EndTheConnection()
    {
        using TcpClient client = await ConnectAsync();
        byte[] pings = [.. Enumerable.Repeat(Ping(8), 10_000).SelectMany(static ping => ping)];
        Assert.That(
            async () =>
            {
                using var timeout = new CancellationTokenSource(TimeLimit);
                while (true)
                {
                    await client.GetStream().WriteAsync(pings, timeout.Token);
                }
            },
            Throws.InstanceOf<IOException>());
    }

    private static TestCaseData Case(string what, int error, params byte[][] frames) =>
        new TestCaseData(error, frames).SetArgDisplayNames(what);

    private static byte[] Ping(int bytes) => Frame.Write(FrameType.Ping, 0, 0, new byte[bytes]);

    private static byte[] Data(int stream) => Frame.Write(FrameType.Data, 0, stream, new byte[16_000]);

    private static byte[] Message(int stream) => Frame.Write(FrameType.Data, 0, stream, Frame.Message([1, 2, 3]));

    private static byte[] Headers(int stream, string headers)
    {
        var block = new List<byte>();
        foreach (string header in headers.Split(' '))
        {
            int equals = header.IndexOf('=', 1);
            foreach (string text in new[] { header[..equals], header[(equals + 1)..] })
            {
                block.AddRange(text == header[..equals] ? [0, (byte)text.Length] : [(byte)text.Length]);
                block.AddRange(System.Text.Encoding.ASCII.GetBytes(text));
            }
        }

        return Frame.Write(FrameType.Headers, Frame.EndHeaders, stream, block.ToArray());
    }

    private static async Task<Frame> FindAsync(TcpClient client, FrameType type)
    {
        using var timeout = new CancellationTokenSource(TimeLimit);
        Frame frame;
        do
        {
            frame = await Frame.ReadAsync(client.GetStream(), timeout.Token);
        }
        while (frame.Type != type);

        return frame;
    }

    private Task<TcpClient> ConnectAsync(params byte[][] frames) => ConnectAsync(_server, frames);

    private static async Task<TcpClient> ConnectAsync(TestServer server, byte[][] frames)
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Port);
        byte[] first = [.. Frame.Preface, .. Frame.Write(FrameType.Settings, 0, 0, [])];
        await client.GetStream().WriteAsync(first.Concat(frames.SelectMany(static frame => frame)).ToArray());
        return client;
    }

    private sealed class BriefFunction(Action run) : IUnaryHandler
    {
        public bool IsBrief => true;

        public ValueTask<RpcStatus> HandleAsync(
            RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
        {
            run();
            return new ValueTask<RpcStatus>(RpcStatus.OK);
        }
    }
}
