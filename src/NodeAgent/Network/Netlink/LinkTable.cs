using System.Buffers.Binary;
using System.Net;
using System.Runtime.InteropServices;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The network interfaces (linux/if_link.h).</summary>
internal sealed class LinkTable(NetlinkSocket socket)
{
    private const ushort New = 16;
    private const ushort Delete = 17;
    private const ushort Get = 18;
    private const ushort Mac = 1;
    private const ushort Name = 3;
    private const ushort Mtu = 4;
    private const ushort Info = 18;
    private const ushort InfoKind = 1;
    private const ushort InfoData = 2;
    private const ushort VxlanId = 1;
    private const ushort VxlanLocal = 4;
    private const ushort VxlanLearning = 7;
    private const ushort VxlanPort = 15;
    private const ushort VxlanLocal6 = 17;
    private const int Up = 1;
    private const int HeaderBytes = 16;

    public List<Link> List() => socket.List(new NetlinkRequest(Get, 0, Header()), "list links", Parse);

    public Link? Find(string name)
    {
        Link? link = null;
        NetlinkRequest request = new NetlinkRequest(Get, 0, Header()).Add(Name, name);
        return socket.TryRequest(request, $"read link {name}", message => link = Parse(message)) ? link : null;
    }

    /// <summary>For a link that must be there.</summary>
    public Link Read(string name) => Find(name) ?? throw new IOException($"read link {name}: it is gone");

    /// <summary>Creates a veth pair with both ends down; the peer is created in the given namespace.</summary>
    public void AddVeth(string name, string peer, int peerNamespace, int mtu)
    {
        const ushort vethPeer = 1, namespaceFile = 28;
        NetlinkRequest request = Creation(name, RandomMac(), mtu, "veth", data => data.Nest(vethPeer, end => end
            .Append(Header()).Add(Name, peer).Add(Mtu, mtu).Add(namespaceFile, peerNamespace)));
        socket.Request(request, $"add link {name}");
    }

    /// <summary>The new link is down, and learns no peers from packets.</summary>
    public void AddVxlan(string name, string mac, int mtu, VxlanSettings settings)
    {
        bool isIPv4 = NetlinkRequest.FamilyOf(settings.Local) == NetlinkRequest.IPv4;
        NetlinkRequest request = Creation(name, Convert.FromHexString(mac), mtu, "vxlan", data => data
            .Add(VxlanId, settings.Vni)
            .Add(isIPv4 ? VxlanLocal : VxlanLocal6, settings.Local)
            .Add(VxlanPort, [(byte)(settings.Port >> 8), (byte)(settings.Port & 0xFF)])
            .Add(VxlanLearning, [0]));
        socket.Request(request, $"add link {name}");
    }

    /// <summary>The new link is down. False if the kernel has no WireGuard.</summary>
    public bool TryAddWireGuard(string name)
    {
        const int notSupported = 95;
        try
        {
            socket.Request(
                new NetlinkRequest(New, NetlinkRequest.Create, Header()).Add(Name, name)
                    .Nest(Info, static info => info.Add(InfoKind, "wireguard")),
                $"add link {name}");
            return true;
        }
        catch (NetlinkException exception) when (exception.HResult == notSupported)
        {
            return false;
        }
    }

    public void SetMtu(string name, int mtu) =>
        socket.Request(new NetlinkRequest(New, 0, Header()).Add(Name, name).Add(Mtu, mtu), $"set the MTU of {name}");

    public void SetUp(string name) => socket.Request(
        new NetlinkRequest(New, 0, Header(flags: Up, change: Up)).Add(Name, name), $"set link {name} up");

    /// <summary>Removes a link with its addresses, routes and peer. The link may be gone already.</summary>
    public void Remove(string name) =>
        _ = socket.TryRequest(new NetlinkRequest(Delete, 0, Header()).Add(Name, name), $"remove link {name}");

    /// <summary>udev replaces an address that the kernel chose, after neighbours may have learned it.</summary>
    private static byte[] RandomMac() => [0x02, .. BitConverter.GetBytes(Random.Shared.NextInt64()).AsSpan(0, 5)];

    private static byte[] Header(int flags = 0, int change = 0) =>
        [.. new byte[8], .. BitConverter.GetBytes(flags), .. BitConverter.GetBytes(change)];

    private static NetlinkRequest Creation(
        string name, byte[] mac, int mtu, string kind, Action<NetlinkRequest> data) =>
        new NetlinkRequest(New, NetlinkRequest.Create, Header()).Add(Name, name).Add(Mac, mac).Add(Mtu, mtu)
            .Nest(Info, info => info.Add(InfoKind, kind).Nest(InfoData, data));

    private static Link Parse(ReadOnlySpan<byte> message)
    {
        var attributes = new NetlinkAttributes(message[HeaderBytes..]);
        NetlinkAttributes info = attributes.Inside(Info);
        return new Link(
            MemoryMarshal.Read<int>(message[4..]),
            attributes.Text(Name),
            attributes.Number(Mtu),
            (MemoryMarshal.Read<int>(message[8..]) & Up) != 0,
            Convert.ToHexString(attributes[Mac]))
        {
            Vxlan = info.Text(InfoKind) == "vxlan" ? VxlanOf(info.Inside(InfoData)) : null,
        };
    }

    /// <summary>The kernel omits a wildcard local address, and with it the address family.</summary>
    private static VxlanSettings VxlanOf(NetlinkAttributes data) => new(
        data.Number(VxlanId),
        BinaryPrimitives.ReadUInt16BigEndian(data[VxlanPort]),
        data.Address(VxlanLocal) ?? data.Address(VxlanLocal6) ?? IPAddress.Any);
}
