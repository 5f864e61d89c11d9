using System.Runtime.InteropServices;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The permanent entries of ARP, neighbour discovery and forwarding databases (linux/neighbour.h).</summary>
internal sealed class NeighbourTable(NetlinkSocket socket)
{
    private const ushort New = 28;
    private const ushort Delete = 29;
    private const ushort Get = 30;
    private const ushort Address = 1;
    private const ushort Mac = 2;
    private const ushort Permanent = 0x80;
    private const byte Bridge = 7;
    private const int HeaderBytes = 12;

    public List<Neighbour> List() => [.. List(family: 0), .. List(Bridge)];

    public void Add(Neighbour neighbour) => socket.Request(
        Request(New, NetlinkRequest.CreateOrReplace, neighbour), $"add neighbour {neighbour.Address}");

    /// <summary>The neighbour may be gone already.</summary>
    public void Remove(Neighbour neighbour) =>
        _ = socket.TryRequest(Request(Delete, 0, neighbour), $"remove neighbour {neighbour.Address}");

    private static NetlinkRequest Request(ushort type, ushort flags, Neighbour neighbour)
    {
        const byte ofTheLinkItself = 2;
        byte[] header =
        [
            neighbour.IsForwarding ? Bridge : NetlinkRequest.FamilyOf(neighbour.Address), 0, 0, 0,
            .. BitConverter.GetBytes(neighbour.Link), .. BitConverter.GetBytes(Permanent),
            neighbour.IsForwarding ? ofTheLinkItself : (byte)0, 0,
        ];
        return new NetlinkRequest(type, flags, header)
            .Add(Address, neighbour.Address).Add(Mac, Convert.FromHexString(neighbour.Mac));
    }

    private static Neighbour? Parse(ReadOnlySpan<byte> message)
    {
        var attributes = new NetlinkAttributes(message[HeaderBytes..]);
        return (MemoryMarshal.Read<ushort>(message[8..]) & Permanent) != 0 && attributes.Address(Address) is { } address
            ? new Neighbour(
                MemoryMarshal.Read<int>(message[4..]),
                address,
                Convert.ToHexString(attributes[Mac]),
                message[0] == Bridge)
            : null;
    }

    private List<Neighbour> List(byte family) =>
        socket.List(new NetlinkRequest(Get, 0, [family, .. new byte[HeaderBytes - 1]]), "list neighbours", Parse);
}
