using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Keelson.Network;
using Keelson.Network.Balancers;

namespace Keelson.NodeAgent.Network.Balancers;

/// <summary>Opens sockets for whole Ethernet frames (packet(7)).</summary>
internal static class FrameSockets
{
    /// <summary>Opens a socket that receives the link's ARP, or its neighbour discovery, and nothing else.</summary>
    /// <exception cref="SocketException">The kernel refused.</exception>
    public static Socket Open(int link, IPFamily family)
    {
        // Without a protocol the socket receives nothing before it is bound.
        var socket = new Socket(AddressFamily.Packet, SocketType.Raw, ProtocolType.Unspecified);
        try
        {
            if (family == IPFamily.IPv6)
            {
                AcceptOnlyDiscovery(socket);
            }

            socket.Bind(new LinkEndPoint(link, NeighbourFrames.TypeOf(family)));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Without this filter the kernel would copy all IPv6 traffic to this process (linux/filter.h).</summary>
    private static void AcceptOnlyDiscovery(Socket socket)
    {
        const ushort loadByte = 0x30, skipUnlessEqual = 0x15, keepBytes = 0x06;
        const int level = 1, attachFilter = 26;
        static byte[] Step(ushort code, int value, byte skipped = 0, byte skippedIfEqual = 0) =>
            [.. BitConverter.GetBytes(code), skippedIfEqual, skipped, .. BitConverter.GetBytes(value)];

        byte[] steps =
        [
            .. Step(loadByte, NeighbourFrames.NextHeaderAt), .. Step(skipUnlessEqual, NeighbourFrames.Icmp, 4),
            .. Step(loadByte, NeighbourFrames.IcmpAt), .. Step(skipUnlessEqual, NeighbourFrames.Solicitation, 0, 1),
            .. Step(skipUnlessEqual, NeighbourFrames.Advertisement, 1),
            .. Step(keepBytes, LinkResponder.FrameBytes),
            .. Step(keepBytes, 0),
        ];
        var pinned = GCHandle.Alloc(steps, GCHandleType.Pinned);
        try
        {
            nint[] program = [steps.Length / 8, pinned.AddrOfPinnedObject()];
            socket.SetRawSocketOption(level, attachFilter, MemoryMarshal.AsBytes(program.AsSpan()));
        }
        finally
        {
            pinned.Free();
        }
    }

    /// <summary>struct sockaddr_ll.</summary>
    private sealed class LinkEndPoint(int link, ushort frameType) : EndPoint
    {
        public override AddressFamily AddressFamily => AddressFamily.Packet;

        public override SocketAddress Serialize()
        {
            var address = new SocketAddress(AddressFamily.Packet, 20);
            BinaryPrimitives.WriteUInt16BigEndian(address.Buffer.Span[2..], frameType);
            MemoryMarshal.Write(address.Buffer.Span[4..], link);
            return address;
        }

        public override EndPoint Create(SocketAddress socketAddress) => this;
    }
}
