using System.Net.Sockets;
using System.Text;
using Keelson.Etcd.Client;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.Rpc.Tests;

/// <summary>
/// HTTP/1.1, HTTP/2 and gRPC on one plaintext port, Unix sockets, and connections that send nothing useful.
/// </summary>
[System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
public sealed class ProtocolTests
{
    private static readonly byte[] Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray();

    [TestCase("1.1")]
    [TestCase("2.0")]
    public async Task Port_PlainRequest_ReachesFallback(string version)
    {
        await using TestServer server = await TestServer.StartAsync(WithFallback());
        using var probe = new Probe(server);
        ProbeResponse response = await probe.GetAsync("/health", Version.Parse(version));
        Assert.That(Encoding.UTF8.GetString(response.Body), Is.EqualTo($"/health HTTP/{version[0]}"));
    }

    [Test]
    public async Task Port_GrpcBesidesFallback_ReachesHandler()
    {
        await using TestServer server = await TestServer.StartAsync(WithFallback());
        using var probe = new Probe(server);
        ProbeResponse response = await probe.PostAsync("/test.Echo/Echo", Probe.Frame([1, 2]));
        Assert.That(response.Body, Is.EqualTo(Probe.Frame([1, 2])));
    }

    [Test]
    public async Task Port_KnownMethodWithoutGrpcContentType_Is415DespiteFallback()
    {
        await using TestServer server = await TestServer.StartAsync(WithFallback());
        using var probe = new Probe(server);
        ProbeResponse response = await probe.PostAsync("/test.Echo/Echo", [], "application/json");
        Assert.That(response.HttpStatus, Is.EqualTo(HttpStatusCode.UnsupportedMediaType));
    }

    [Test]
    public async Task Port_PlainRequestWithoutFallback_IsRefused()
    {
        await using TestServer server = await TestServer.StartAsync();
        using var probe = new Probe(server);
        ProbeResponse response = await probe.GetAsync("/health", HttpVersion.Version11);
        Assert.That(response.HttpStatus, Is.EqualTo(HttpStatusCode.UnsupportedMediaType));
    }

    /// <summary>Sends the preface byte by byte. The server must not decide while it could still be HTTP/2.</summary>
    [Test]
    public async Task Port_PrefaceInSingleBytes_IsHttp2()
    {
        await using TestServer server = await TestServer.StartAsync();
        using TcpClient client = await ConnectAsync(server);
        NetworkStream stream = client.GetStream();
        client.NoDelay = true;
        // Preface and an empty SETTINGS frame (RFC 9113, sections 3.4 and 6.5).
        foreach (byte part in Preface.Concat(new byte[] { 0, 0, 0, 4, 0, 0, 0, 0, 0 }))
        {
            await stream.WriteAsync(new[] { part });
        }

        var header = new byte[9];
        await stream.ReadExactlyAsync(header);
        Assert.That(header[3], Is.EqualTo(4), "the server's first frame is SETTINGS");
    }

    /// <summary>Go's clients measure the bandwidth with PINGs. Each response must have the same eight bytes.</summary>
    [Test]
    public async Task Port_Ping_IsAnswered()
    {
        await using TestServer server = await TestServer.StartAsync();
        using TcpClient client = await ConnectAsync(server);
        NetworkStream stream = client.GetStream();
        await stream.WriteAsync(Preface);
        // An empty SETTINGS frame, then PING (RFC 9113, section 6.7) with the payload 1 to 8.
        await stream.WriteAsync(new byte[] { 0, 0, 0, 4, 0, 0, 0, 0, 0 });
        await stream.WriteAsync(new byte[] { 0, 0, 8, 6, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8 });
        var header = new byte[9];
        byte[] payload;
        do
        {
            await stream.ReadExactlyAsync(header);
            payload = new byte[header[2]];
            await stream.ReadExactlyAsync(payload);
        }
        while (header[3] != 6);

        Assert.That(header[4], Is.EqualTo(1), "the frame has the ACK flag");
        Assert.That(payload, Is.EqualTo(new byte[] { 1, 2, 3, 4, 5, 6, 7, 8 }));
    }

    /// <summary>"PR" could begin either protocol. The next bytes show that it is HTTP/1.1.</summary>
    [Test]
    public async Task Port_PropfindByHand_IsHttp1()
    {
        await using TestServer server = await TestServer.StartAsync(WithFallback());
        using TcpClient client = await ConnectAsync(server);
        NetworkStream stream = client.GetStream();
        await stream.WriteAsync("PR"u8.ToArray());
        await stream.WriteAsync("OPFIND /x HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray());
        using var reader = new StreamReader(stream);
        string response = await reader.ReadToEndAsync();
        Assert.That(response, Does.StartWith("HTTP/1.1 200").And.EndsWith("/x HTTP/1\r\n0\r\n\r\n"));
    }

    [Test]
    public async Task Port_Silence_IsClosedAfterTheTimeout()
    {
        RpcServerOptions options = TestServer.Options with { HeadersTimeout = TimeSpan.FromMilliseconds(100) };
        await using TestServer server = await TestServer.StartAsync(options);
        using TcpClient client = await ConnectAsync(server);
        Assert.That(await ReadToEndAsync(client), Is.Zero);
    }

    /// <summary>Kestrel checks its timers once a second. Two checks must not close the connection.</summary>
    [Test]
    public async Task Port_IdleHttp2Connection_StaysOpen()
    {
        await using TestServer server = await TestServer.StartAsync();
        using TcpClient client = await ConnectAsync(server);
        await client.GetStream().WriteAsync(Preface);
        await client.GetStream().WriteAsync(new byte[] { 0, 0, 0, 4, 0, 0, 0, 0, 0 });
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(2_500));
        var types = new List<byte>();
        try
        {
            while (true)
            {
                var header = new byte[9];
                await client.GetStream().ReadExactlyAsync(header, timeout.Token);
                await client.GetStream().ReadExactlyAsync(new byte[header[2]], timeout.Token);
                types.Add(header[3]);
            }
        }
        catch (OperationCanceledException)
        {
            // The expected result is that nothing arrives.
        }

        Assert.That(types, Does.Contain(4).And.Not.Contain(7), "SETTINGS arrived, but no GOAWAY");
    }

    /// <summary>
    /// A client that has disappeared without closing its connection, as for etcd's --grpc-keepalive-interval and
    /// -timeout.
    /// </summary>
    [Test]
    public async Task Port_SilentHttp2Connection_IsPingedThenClosed()
    {
        await using TestServer server = await TestServer.StartAsync(TestServer.Options with
        {
            KeepAliveInterval = TimeSpan.FromSeconds(1),
            KeepAliveTimeout = TimeSpan.FromSeconds(1),
        });
        using TcpClient client = await ConnectAsync(server);
        await client.GetStream().WriteAsync(Preface);
        await client.GetStream().WriteAsync(new byte[] { 0, 0, 0, 4, 0, 0, 0, 0, 0 });
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var header = new byte[9];
        int pings = 0;
        while (await client.GetStream().ReadAtLeastAsync(header, 9, false, timeout.Token) == 9)
        {
            await client.GetStream().ReadExactlyAsync(new byte[header[2]], timeout.Token);
            // A PING that is not a response (RFC 9113, section 6.7). This client never responds.
            pings += header[3] == 6 && header[4] == 0 ? 1 : 0;
        }

        Assert.That(pings, Is.EqualTo(1));
    }

    [Test]
    public async Task Port_ClosedAtOnce_LeavesServerWorking()
    {
        await using TestServer server = await TestServer.StartAsync();
        for (int count = 0; count < 20; count++)
        {
            using TcpClient client = await ConnectAsync(server);
        }

        using EtcdChannel channel = TestClient.Channel(server.Uri);
        Assert.That((await channel.CallAsync("Echo", 7)).Value!.ID, Is.EqualTo(7));
    }

    /// <summary>Any bytes after a valid preface may end the connection, but not the server.</summary>
    [SeededProperty(MaxTest = 50)]
    public bool Port_AnyFramesAfterPreface_LeaveServerWorking(byte[] bytes) =>
        ServesAfterAsync(bytes).GetAwaiter().GetResult();

    [Test]
    public async Task UnixSocket_Call_IsAnsweredAndModeIsOwnerOnly()
    {
        string path = NewSocketPath();
        await using (TestServer server = await StartUnixAsync(path))
        {
            Assert.That(
                File.GetUnixFileMode(path), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
            using EtcdChannel channel = TestClient.Channel(new Uri($"unix://{path}"));
            Assert.That((await channel.CallAsync("Echo", 7)).Value!.ID, Is.EqualTo(7));
        }

        // A killed process leaves a bound socket without a listener.
        using (var dead = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            File.Delete(path);
            dead.Bind(new UnixDomainSocketEndPoint(path));
        }

        await using TestServer second = await StartUnixAsync(path);
        using EtcdChannel again = TestClient.Channel(new Uri($"unix://{path}"));
        Assert.That((await again.CallAsync("Echo", 8)).Value!.ID, Is.EqualTo(8));
    }

    [Test]
    public async Task UnixSocket_ServerStops_RemovesItsOwnFile_AndNotItsSuccessors()
    {
        string path = NewSocketPath();
        TestServer first = await StartUnixAsync(path);
        File.Delete(path);
        await using (TestServer second = await StartUnixAsync(path))
        {
            await first.DisposeAsync();
            Assert.That(File.Exists(path), Is.True);
            using EtcdChannel channel = TestClient.Channel(new Uri($"unix://{path}"));
            Assert.That((await channel.CallAsync("Echo", 9)).Value!.ID, Is.EqualTo(9));
        }

        Assert.That(File.Exists(path), Is.False);
    }

    [Test]
    public async Task UnixSocket_PathIsOrdinaryFile_IsNotDeleted([Values] bool isLocked)
    {
        string path = NewSocketPath();
        await File.WriteAllTextAsync(path, "mine");
        using (File.OpenHandle(path, share: isLocked ? FileShare.None : FileShare.ReadWrite))
        {
            Assert.That(async () => await StartUnixAsync(path), Throws.InstanceOf<IOException>());
        }

        Assert.That(await File.ReadAllTextAsync(path), Is.EqualTo("mine"));
        File.Delete(path);
    }

    /// <summary>So is an address that the machine does not have: an expected fault, with the place in it.</summary>
    [Test]
    public void UnixSocket_FolderIsMissing_IsSaid()
    {
        string path = Path.Combine(NewSocketPath(), "store.sock");
        Assert.That(
            async () => await StartUnixAsync(path), Throws.InstanceOf<IOException>().With.Message.Contains(path));
    }

    private static string NewSocketPath() =>
        Path.Combine(Path.GetTempPath(), $"keelson-{Guid.NewGuid():N}.sock");

    private static async Task<TestServer> StartUnixAsync(string path) =>
        await TestServer.StartAsync(TestServer.Options with { Listen = [ListenAddress.Unix(path)] });

    private static RpcServerOptions WithFallback() => TestServer.Options with { Fallback = new PathFallback() };

    private static async Task<TcpClient> ConnectAsync(TestServer server)
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Port);
        return client;
    }

    private static async Task<int> ReadToEndAsync(TcpClient client)
    {
        int total = 0;
        var buffer = new byte[4096];
        int count;
        while ((count = await client.GetStream().ReadAsync(buffer)) > 0)
        {
            total += count;
        }

        return total;
    }

    private static async Task<bool> ServesAfterAsync(byte[] bytes)
    {
        await using TestServer server = await TestServer.StartAsync();
        using (TcpClient client = await ConnectAsync(server))
        {
            await client.GetStream().WriteAsync(Preface);
            await client.GetStream().WriteAsync(bytes);
        }

        using EtcdChannel channel = TestClient.Channel(server.Uri);
        return (await channel.CallAsync("Echo", 7)).IsOK;
    }

    private sealed class PathFallback : IHttpFallback
    {
        public Task HandleAsync(HttpContext context) =>
            context.Response.WriteAsync($"{context.Request.Path} HTTP/{context.Request.Protocol[5]}");
    }
}
