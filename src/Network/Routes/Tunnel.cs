namespace Keelson.Network.Routes;

/// <summary>A vxlan link. It carries pods' packets of both families in UDP of one family.</summary>
/// <param name="Local">The node's address, from which the datagrams come; the family's "any" behind a NAT.</param>
/// <param name="Mtu">The largest packet inside.</param>
/// <param name="Addresses">The sources of what the node itself sends to pods elsewhere.</param>
internal sealed record Tunnel(
    IPAddress Local, string Mac, int Mtu, IReadOnlyList<IPAddress> Addresses, IReadOnlyList<TunnelPeer> Peers)
{
    /// <summary>All that a node can have.</summary>
    public static IReadOnlyList<string> Names { get; } = [NameOf(IPFamily.IPv4), NameOf(IPFamily.IPv6)];

    public string Name => NameOf(Local.Family);

    public static string NameOf(IPFamily family) => family == IPFamily.IPv4 ? "vxlan.keelson" : "vxlan6.keelson";

    /// <summary>Null if a link with this name is no tunnel.</summary>
    public static IPFamily? FindFamily(string name) =>
        name == NameOf(IPFamily.IPv4) ? IPFamily.IPv4 : name == NameOf(IPFamily.IPv6) ? IPFamily.IPv6 : null;

    /// <summary>The bytes of the outer IP, UDP and vxlan headers and of the inner Ethernet header.</summary>
    public static int OverheadOf(IPFamily family) => family == IPFamily.IPv4 ? 50 : 70;
}
