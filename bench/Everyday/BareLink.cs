using System.Net;
using System.Net.Sockets;

namespace Keelson.Bench.Everyday;

/// <summary>A connection on which each call is one system call.</summary>
internal sealed class BareLink : IDisposable
{
    /// <summary>A put of 48 and 256 bytes with its frames, or the entry that is made of it.</summary>
    private const int LargeBytes = 400;

    private const int SmallBytes = 64;

    private readonly byte[] _sent = new byte[LargeBytes];
    private readonly byte[] _received = new byte[64 << 10];

    public BareLink(Socket socket)
    {
        Socket = socket;
        socket.NoDelay = true;
    }

    public Socket Socket { get; }

    public static BareLink Connect(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(IPAddress.Loopback, port);
        return new BareLink(socket);
    }

    public void Send(BareMessage message)
    {
        _sent[0] = (byte)message;
        Socket.Send(_sent.AsSpan(0, message is BareMessage.Put or BareMessage.Append ? LargeBytes : SmallBytes));
    }

    /// <summary>Waits for bytes. Returns one for each message that begins in them.</summary>
    /// <exception cref="EndOfStreamException">The other side has ended.</exception>
    public ReadOnlySpan<byte> Receive()
    {
        Span<byte> rest = _received.AsSpan(0, Socket.Receive(_received));
        if (rest.IsEmpty)
        {
            throw new EndOfStreamException();
        }

        int count = 0;
        while (rest.IndexOfAnyExcept((byte)BareMessage.None) is >= 0 and var at)
        {
            _received[count++] = rest[at];
            rest = rest[(at + 1)..];
        }

        return _received.AsSpan(0, count);
    }

    public void Dispose() => Socket.Dispose();
}
