using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>A socket to or from a member, over which a test sends any bytes.</summary>
internal sealed class RawPeer : IDisposable
{
    private readonly Socket _socket;
    private readonly PeerFrameReader _reader;

    private RawPeer(Socket socket)
    {
        _socket = socket;
        Stream = new NetworkStream(socket, ownsSocket: true);
        _reader = new PeerFrameReader(Stream) { PayloadBytesMax = 1 << 20 };
    }

    public NetworkStream Stream { get; }

    public static async Task<RawPeer> ConnectAsync(PeerNode node)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync("127.0.0.1", node.Url.Port);
        return new RawPeer(socket);
    }

    public static async Task<RawPeer> AcceptAsync(Socket listening) => new(await listening.AcceptAsync());

    /// <summary>A hello from member 9.</summary>
    public static PeerHello HelloTo(PeerNode node, PeerLane lane = PeerLane.Urgent) => new(
        PeerFrameLayout.ProtocolVersion, lane, node.Options.Cluster, new MemberId(9), node.Id);

    /// <summary>Opens a connection on which messages from member 9 are accepted.</summary>
    public static async Task<RawPeer> ConnectAcceptedAsync(PeerNode node, PeerLane lane = PeerLane.Urgent)
    {
        RawPeer raw = await ConnectAsync(node);
        HelloResponse response = await raw.SendHelloAsync(HelloTo(node, lane));
        Assert.That(response.Refusal, Is.EqualTo(PeerRefusal.None));
        return raw;
    }

    public async Task<HelloResponse> SendHelloAsync(PeerHello hello)
    {
        await SendAsync(PeerFrame.Encode(PeerFrameKind.Hello, hello.Encode()));
        PeerFrame? frame = await ReadAsync();
        HelloResponse response = default;
        Assert.That(frame is { } there && HelloResponse.TryRead(there, out response), Is.True);
        return response;
    }

    /// <summary>Accepts the handshake of a connecting member, and returns its hello.</summary>
    public async Task<PeerHello> AcceptHelloAsync(MemberId self)
    {
        PeerFrame? frame = await ReadAsync();
        PeerHello hello = default;
        Assert.That(frame is { } there && PeerHello.TryRead(there, out hello), Is.True);
        var response = new HelloResponse(
            PeerFrameLayout.ProtocolVersion, PeerRefusal.None, hello.Cluster, self);
        await SendAsync(response.Encode());
        return hello;
    }

    public async Task SendAsync(ReadOnlyMemory<byte> bytes) => await Stream.WriteAsync(bytes);

    public async Task<PeerFrame?> ReadAsync()
    {
        using var timeout = new CancellationTokenSource(TestWait.Limit);
        return await _reader.ReadAsync(timeout.Token);
    }

    /// <summary>Waits until the other side closes the connection, and ignores what it sends before.</summary>
    public async Task WaitUntilClosedAsync()
    {
        try
        {
            while (await ReadAsync() is not null)
            {
            }
        }
        catch (IOException)
        {
            // The other side has closed the connection without reading everything.
        }
    }

    public void Dispose() => _socket.Dispose();
}
