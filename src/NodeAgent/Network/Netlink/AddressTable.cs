using System.Runtime.InteropServices;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The addresses of network interfaces (linux/if_addr.h).</summary>
internal sealed class AddressTable(NetlinkSocket socket)
{
    private const ushort New = 20;
    private const ushort Delete = 21;
    private const ushort Get = 22;
    private const ushort Peer = 1;
    private const ushort Local = 2;
    private const int HeaderBytes = 8;
    private const byte HostScope = 254;
    private const byte Deprecated = 0x20;

    public List<LinkAddress> List() =>
        socket.List(new NetlinkRequest(Get, 0, new byte[HeaderBytes]), "list addresses", Parse);

    /// <summary>Lists the addresses, except those that look like the result of <see cref="AddPassive"/>.</summary>
    public List<LinkAddress> ListActive() => socket.List(
        new NetlinkRequest(Get, 0, new byte[HeaderBytes]),
        "list addresses",
        static message => message[3] == HostScope || (message[2] & Deprecated) != 0 ? null : Parse(message));

    /// <summary>
    /// Adds an address without duplicate address detection, so it is usable at once. It may already exist.
    /// </summary>
    public void Add(LinkAddress address) =>
        socket.Request(Addition(address, scope: 0), $"add address {address.Address}");

    /// <summary>
    /// Adds an address that the kernel does not choose as a source: in IPv4 it has the scope of the host, in IPv6 it is
    /// deprecated.
    /// </summary>
    /// <param name="seconds">The kernel removes it after this time; by default never.</param>
    public void AddPassive(LinkAddress address, uint seconds = uint.MaxValue)
    {
        const ushort lifetimes = 6;
        NetlinkRequest request = Addition(address, HostScope);
        if (NetlinkRequest.FamilyOf(address.Address) == NetlinkRequest.IPv6 || seconds != uint.MaxValue)
        {
            request.Add(lifetimes, MemoryMarshal.AsBytes<uint>([0, seconds, 0, 0]));
        }

        socket.Request(request, $"add address {address.Address}");
    }

    /// <summary>The address may be gone already.</summary>
    public void Remove(LinkAddress address) =>
        _ = socket.TryRequest(Request(Delete, 0, address, scope: 0), $"remove address {address.Address}");

    private static NetlinkRequest Addition(LinkAddress address, byte scope)
    {
        const ushort flags = 8;
        const int noDuplicateDetection = 0x2, noPrefixRoute = 0x200;
        bool isAlone = address == LinkAddress.ForHost(address.Link, address.Address);
        return Request(New, NetlinkRequest.CreateOrReplace, address, scope)
            .Add(flags, noDuplicateDetection | (isAlone ? noPrefixRoute : 0));
    }

    private static NetlinkRequest Request(ushort type, ushort flags, LinkAddress address, byte scope)
    {
        byte family = NetlinkRequest.FamilyOf(address.Address);
        byte[] header = [family, (byte)address.PrefixLength, 0, scope, .. BitConverter.GetBytes(address.Link)];
        return new NetlinkRequest(type, flags, header).Add(Local, address.Address).Add(Peer, address.Address);
    }

    private static LinkAddress? Parse(ReadOnlySpan<byte> message)
    {
        var attributes = new NetlinkAttributes(message[HeaderBytes..]);
        return (attributes.Address(Local) ?? attributes.Address(Peer)) is { } address
            ? new LinkAddress(MemoryMarshal.Read<int>(message[4..]), address, message[1])
            : null;
    }
}
