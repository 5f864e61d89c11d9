using System.IO.Compression;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server;
using Keelson.Wire;
using Microsoft.AspNetCore.Http;
using FrameType = Keelson.Wire.FrameType;

namespace Keelson.Rpc.Tests;

/// <summary>Goal: a request that does not fit is refused, harms no other, and leaves no memory reserved.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RequestMemoryTests
{
    private const string Echo = $"/{TestServer.Service}/Echo";
    private const string EchoAll = $"/{TestServer.Service}/EchoAll";
    private const int Large = 1_000_000;
    private const FrameType Continuation = (FrameType)9;

    private static readonly byte[] Greeting = [.. Frame.Preface, .. Frame.Write(FrameType.Settings, 0, 0, [])];

    private readonly VirtualTime _time = new();
    private readonly List<TcpClient> _clients = [];
    private RequestMemory _memory = null!;
    private TestServer _server = null!;

    [SetUp]
    public async Task StartAsync()
    {
        // One large request fits, and no second.
        _memory = new RequestMemory(2 << 20, _time);
        _server = await TestServer.StartAsync(TestServer.Options with { Requests = _memory, Fallback = new Upload() });
    }

    [TearDown]
    public async Task StopAsync()
    {
        _clients.ForEach(static client => client.Dispose());
        await TestWait.UntilAsync(() => _memory.UsedBytes == 0, "all memory to be released");
        await _server.DisposeAsync();
    }

    [Test]
    public async Task LargeCalls_BesideAnUpload_AreRefused_AndTheirConnectionServesOn()
    {
        await BeginCallAsync();
        using var probe = new Probe(_server);
        // More than the connection's window, which must open again for the dropped bytes.
        for (int call = 0; call < 10; call++)
        {
            ProbeResponse refused = await probe.PostAsync(Echo, Probe.Frame(new byte[Large]));
            Assert.That(refused.Message, Is.EqualTo(EtcdErrors.TooManyRequests.Message));
            Assert.That(refused.Status, Is.EqualTo($"{(int)EtcdErrors.TooManyRequests.Code}"));
        }

        Assert.That((await probe.PostAsync(Echo, Probe.Frame(new byte[50_000]))).Status, Is.EqualTo("0"));
    }

    [Test]
    public async Task Call_ThatStalls_LosesItsMemoryToTheNext()
    {
        NetworkStream stalled = await BeginCallAsync();
        _time.Pass(TimeSpan.FromSeconds(2));
        using var probe = new Probe(_server);
        Assert.That((await probe.PostAsync(Echo, Probe.Frame(new byte[Large]))).Status, Is.EqualTo("0"));

        using var timeout = new CancellationTokenSource(TestWait.Limit);
        Frame frame;
        do
        {
            frame = await Frame.ReadAsync(stalled, timeout.Token);
        }
        while (frame.Type != FrameType.Headers);

        Assert.That(Encoding.ASCII.GetString(frame.Payload.Span), Does.Contain("too many requests"));
    }

    [Test]
    public async Task CompressedCall_ThatExpandsBeyondTheMemory_IsRefused()
    {
        await BeginCallAsync();
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            await gzip.WriteAsync(new byte[Large]);
        }

        using var probe = new Probe(_server);
        ProbeResponse refused = await probe.PostAsync(
            Echo, Probe.Frame(packed.ToArray(), flag: 1), "application/grpc", ("grpc-encoding", "gzip"));
        Assert.That(refused.Message, Is.EqualTo(EtcdErrors.TooManyRequests.Message));
    }

    [Test]
    public async Task Stream_HoldsMemoryOnlyForItsMessage_AndEndsAsUnavailableWithoutAny()
    {
        using EtcdChannel channel = TestClient.Channel(_server.Uri);
        await using ByteStream stream = channel.OpenStream(EchoAll);
        await stream.SendAsync(new byte[Large]);
        Assert.That((await stream.ReadAsync())?.Length, Is.EqualTo(Large));
        await TestWait.UntilAsync(() => _memory.UsedBytes == 0, "the message's memory to be released");

        await BeginCallAsync();
        await stream.SendAsync(new byte[Large]);
        Assert.That(await stream.ReadAsync(), Is.Null);
        Assert.That(stream.Status?.Code, Is.EqualTo(StatusCode.Unavailable));
    }

    [Test]
    public async Task PlainUpload_WithoutMemory_Gets429_AndSucceedsOnceThereIsSome(
        [Values("1.1", "2.0")] string version, [Values] bool isChunked)
    {
        NetworkStream other = await BeginCallAsync();
        using var http = new HttpClient { BaseAddress = _server.Uri };
        Assert.That(await PostAsync(), Is.EqualTo(HttpStatusCode.TooManyRequests));

        await other.DisposeAsync();
        await TestWait.UntilAsync(() => _memory.UsedBytes == 0, "all memory to be released");
        Assert.That(await PostAsync(), Is.EqualTo(HttpStatusCode.OK));

        async Task<HttpStatusCode> PostAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/upload")
            {
                Version = Version.Parse(version),
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new ByteArrayContent(new byte[Large]),
            };
            request.Content.Headers.ContentLength = isChunked ? null : Large;
            using HttpResponseMessage response = await http.SendAsync(request);
            return response.StatusCode;
        }
    }

    [Test]
    public async Task Http1Upload_ThatStalls_LosesItsMemoryToTheNext_AndIsTold()
    {
        NetworkStream stalled = await SendAsync(
            Encoding.ASCII.GetBytes($"POST /upload HTTP/1.1\r\nHost: a\r\nContent-Length: {Large}\r\n\r\nabc"), Large);
        _time.Pass(TimeSpan.FromSeconds(2));
        using var probe = new Probe(_server);
        Assert.That((await probe.PostAsync(Echo, Probe.Frame(new byte[Large]))).Status, Is.EqualTo("0"));

        using var reader = new StreamReader(stalled);
        Assert.That(await reader.ReadLineAsync().WaitAsync(TestWait.Limit), Does.StartWith("HTTP/1.1 429"));

        // Most clients send the whole body before they read, and would see only the reset of the connection.
        await stalled.WriteAsync(new byte[Large - 3]);
        await stalled.WriteAsync("GET /upload HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray());
        Assert.That(await reader.ReadToEndAsync().WaitAsync(TestWait.Limit), Does.Contain("HTTP/1.1 200"));
    }

    [Test]
    public async Task LongHeaders_ThatNeverEnd_CountAsMemory_AndLoseIt([Values] bool isHttp2)
    {
        byte[] piece = Encoding.ASCII.GetBytes(new string('a', 16_000));
        byte[] start = isHttp2
            ? [.. Greeting, .. Frame.Write(FrameType.Headers, 0, 1, piece)]
            : "GET / HTTP/1.1\r\nLong: "u8.ToArray();
        byte[] more = isHttp2 ? Frame.Write(Continuation, 0, 1, piece) : piece;
        await SendAsync([.. start, .. Enumerable.Repeat(more, 60).SelectMany(static bytes => bytes)], 900_000);
        using var probe = new Probe(_server);
        Assert.That((await probe.PostAsync(Echo, Probe.Frame(new byte[Large]))).Status, Is.Not.EqualTo("0"));

        _time.Pass(TimeSpan.FromSeconds(2));
        Assert.That((await probe.PostAsync(Echo, Probe.Frame(new byte[Large]))).Status, Is.EqualTo("0"));
    }

    /// <summary>Sends the first bytes of a large call, and no more.</summary>
    private Task<NetworkStream> BeginCallAsync() => SendAsync(
        [
            .. Greeting, .. Frame.Call(1, Echo),
            .. Frame.Write(FrameType.Data, 0, 1, Frame.Message(new byte[Large]).AsSpan(0, 2000)),
        ],
        Large);

    private async Task<NetworkStream> SendAsync(byte[] bytes, int reservedBytes)
    {
        var client = new TcpClient();
        _clients.Add(client);
        await client.ConnectAsync(IPAddress.Loopback, _server.Port);
        await client.GetStream().WriteAsync(bytes);
        await TestWait.UntilAsync(() => _memory.UsedBytes >= reservedBytes, "the upload to reserve its memory");
        return client.GetStream();
    }

    private sealed class Upload : IHttpFallback
    {
        public async Task HandleAsync(HttpContext context)
        {
            var reservation = new BodyReservation(context, copies: 1);
            reservation.Reserve(context.Request.ContentLength ?? 0);
            long length = 0;
            for (ReadResult read = default; !read.IsCompleted;)
            {
                read = await reservation.ReadAsync(context.Request.BodyReader, context.RequestAborted);
                length += read.Buffer.Length;
                context.Request.BodyReader.AdvanceTo(read.Buffer.End);
                reservation.Reserve(length);
            }

            reservation.Keep();
        }
    }
}
