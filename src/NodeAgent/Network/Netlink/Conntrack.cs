using System.Buffers.Binary;
using System.Net;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The connections that the kernel tracks (linux/netfilter/nfnetlink_conntrack.h).</summary>
internal static class Conntrack
{
    private const ushort Get = 0x101;
    private const ushort Delete = 0x102;
    private const ushort Original = 1;
    private const ushort Reply = 2;
    private const ushort Id = 12;
    private const ushort Zone = 18;
    private const int HeaderBytes = 4;

    /// <summary>Forgets flows of both families, so that their next datagram is translated anew.</summary>
    /// <returns>How many were deleted.</returns>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static int DeleteUdp(Func<UdpFlow, bool> isStale)
    {
        // A socket that is in the middle of a dump takes no other request.
        using var reading = NetlinkSocket.ForNetfilter();
        using var deleting = NetlinkSocket.ForNetfilter();
        int count = 0;
        _ = reading.Dump(new NetlinkRequest(Get, 0, new byte[HeaderBytes]), "list tracked connections", message =>
        {
            if (FlowOf(new NetlinkAttributes(message[HeaderBytes..])) is { } flow && isStale(flow)
                && deleting.TryRequest(DeletionOf(message), "delete a tracked connection"))
            {
                count++;
            }
        });
        return count;
    }

    private static UdpFlow? FlowOf(NetlinkAttributes entry) =>
        EndOf(entry.Inside(Original), isSource: false) is { } destination
        && EndOf(entry.Inside(Reply), isSource: true) is { } replier ? new UdpFlow(destination, replier) : null;

    /// <summary>Null unless the flow is UDP.</summary>
    private static IPEndPoint? EndOf(NetlinkAttributes tuple, bool isSource)
    {
        const byte udp = 17;
        NetlinkAttributes addresses = tuple.Inside(1);
        NetlinkAttributes protocol = tuple.Inside(2);
        (int v4, int v6, int port) = isSource ? (1, 3, 2) : (2, 4, 3);
        return protocol[1] is [udp] && (addresses.Address(v4) ?? addresses.Address(v6)) is { } address
            ? new IPEndPoint(address, BinaryPrimitives.ReadUInt16BigEndian(protocol[port]))
            : null;
    }

    /// <summary>With the id, a newer flow between the same ports is spared.</summary>
    private static NetlinkRequest DeletionOf(ReadOnlySpan<byte> message)
    {
        var entry = new NetlinkAttributes(message[HeaderBytes..]);
        NetlinkRequest request = new NetlinkRequest(Delete, 0, [message[0], 0, 0, 0])
            .Add(Original | NetlinkRequest.Nested, entry[Original])
            .Add(Id, entry[Id]);
        return entry[Zone].IsEmpty ? request : request.Add(Zone, entry[Zone]);
    }
}
