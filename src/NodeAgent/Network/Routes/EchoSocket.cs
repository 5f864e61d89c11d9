using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Keelson.Network;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>Sends echo requests of an exact size, and reads their replies (RFC 792, RFC 4443).</summary>
internal sealed class EchoSocket : IDisposable
{
    private const int HeaderBytes = 8;

    private readonly Socket _socket;
    private readonly IPFamily _family;
    private readonly ushort _id = (ushort)Random.Shared.Next(1, ushort.MaxValue);

    /// <exception cref="SocketException">The process may open no raw socket.</exception>
    public EchoSocket(IPFamily family)
    {
        // IP_MTU_DISCOVER and IPV6_MTU_DISCOVER. With this value the kernel neither fragments a packet nor heeds the
        // MTU of its route, so a path that has become wider is noticed (ip(7)).
        const int probe = 3;
        _family = family;
        _socket = new Socket(
            family.AnyAddress.AddressFamily, SocketType.Raw, IsIPv4 ? ProtocolType.Icmp : ProtocolType.IcmpV6)
        {
            SendTimeout = 100,
            ReceiveTimeout = 100,
            ReceiveBufferSize = 1 << 20,
        };
        _socket.SetRawSocketOption(IsIPv4 ? 0 : 41, IsIPv4 ? 10 : 23, BitConverter.GetBytes(probe));
    }

    private bool IsIPv4 => _family == IPFamily.IPv4;

    private int IPHeaderBytes => IsIPv4 ? 20 : 40;

    /// <summary>A request that cannot be sent is like one that is lost.</summary>
    /// <param name="tag">Comes back with the reply.</param>
    /// <param name="size">Of the whole IP packet; 0 for the smallest.</param>
    public void Send(IPAddress target, int tag = 0, int size = 0)
    {
        byte[] request = new byte[Math.Max(HeaderBytes, size - IPHeaderBytes)];
        request[0] = (byte)(IsIPv4 ? 8 : 128);
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(4), _id);
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(6), (ushort)tag);
        // All other bytes are zero. For IPv6 the kernel replaces the checksum.
        int sum = (request[0] << 8) + _id + tag;
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(2), (ushort)(0xFFFF - (sum % 0xFFFF)));
        try
        {
            _socket.SendTo(request, new IPEndPoint(target, 0));
        }
        catch (SocketException)
        {
            // Its target stays silent, and the caller acts on that.
        }
    }

    /// <summary>The replies that have come, in their order. It does not wait.</summary>
    public List<(IPAddress From, int Tag, bool IsSmallest)> Receive()
    {
        // The socket also gets all other ICMP packets of the machine.
        const int packetsMax = 1000;
        List<(IPAddress, int, bool)> replies = [];
        byte[] packet = new byte[128];
        for (int count = 0; count < packetsMax && _socket.Available > 0; count++)
        {
            EndPoint from = new IPEndPoint(_family.AnyAddress, 0);
            int length = _socket.ReceiveFrom(packet, ref from);
            // Only IPv4 delivers its own header too.
            ReadOnlySpan<byte> reply = packet.AsSpan(0, length)[(IsIPv4 ? 4 * (packet[0] & 0x0F) : 0)..];
            if (reply.Length >= HeaderBytes && reply[0] == (IsIPv4 ? 0 : 129)
                && BinaryPrimitives.ReadUInt16BigEndian(reply[4..]) == _id)
            {
                int tag = BinaryPrimitives.ReadUInt16BigEndian(reply[6..]);
                replies.Add((((IPEndPoint)from).Address, tag, reply.Length == HeaderBytes));
            }
        }

        return replies;
    }

    public void Dispose() => _socket.Dispose();
}
