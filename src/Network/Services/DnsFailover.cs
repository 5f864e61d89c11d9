using Keelson.Network.Rules;

namespace Keelson.Network.Services;

/// <summary>
/// Rules that send DNS queries to other nodes while nothing listens at the node's DNS address. The kernel looks for the
/// socket itself, so they also work after the process was killed.
/// </summary>
internal static class DnsFailover
{
    /// <summary>The addresses of <see cref="DnsPeers.Others"/>.</summary>
    public const string Peers = "dns-peers";

    /// <summary>For <c>nft --check</c>: a kernel may lack these features, and would refuse the whole table.</summary>
    public const string Probe =
        $"table ip keelson-probe {{ chain probe {{ {Listens} ct original zone set {Zone}; }}; }}";

    private const string Listens = "socket wildcard 0";
    private const string IsDns = "meta l4proto { tcp, udp } th dport 53";
    private const string Mark = ServiceChains.Masquerade;
    private const string Forward = "dns-forward";

    /// <summary>
    /// A UDP flow keeps the translation of its first packet. In this conntrack zone it begins anew when the socket
    /// closes, and it leaves the zone when the socket is back.
    /// </summary>
    private const string Zone = "19253";

    /// <summary>
    /// A query is passed on only while it has more hops left than this, of the usual 64. Stopped nodes pass a query on,
    /// and it must not circle for long if all nodes are stopped.
    /// </summary>
    private const int HopsLeftMin = 48;

    /// <param name="node">A node that has a name server in its family.</param>
    /// <param name="egress">The chain of egress policies, if there is one. It sees the original destination.</param>
    public static IEnumerable<TableItem> Of(ProxyNode node, DnsPeers peers, string? egress)
    {
        string ip = node.Family.Keyword;
        string toDns = $"{ip} daddr {node.NameServer} {IsDns}";
        string hops = node.Family == IPFamily.IPv4 ? "ip ttl" : "ip6 hoplimit";
        return
        [
            // This chain runs before the rules for host ports.
            new Chain("dns-relayed", $"{ip} daddr {peers.Own} {IsDns} {ip} saddr @cluster-pods goto dns-serve")
            {
                Hook = "type nat hook prerouting priority -101",
            },
            // The socket is looked up by the packet's destination, which is changed for that moment.
            new Chain("dns-serve", $"""
                {ip} daddr set {node.NameServer} {Listens} {ip} daddr set {peers.Own} dnat to {node.NameServer}
                {ip} daddr set {peers.Own}
                {(peers.Others.Count > 0 ? $"{hops} > {HopsLeftMin} goto {Forward}" : "")}
                drop
                """),
            .. peers.Others.Count == 0 ? [] : Detect(node, toDns, egress).Concat(Send(node, peers)),
        ];
    }

    /// <summary>
    /// The translations come after those of services, one of which may have the address. For queries from the host's
    /// network they are chosen before a socket can be looked up, so one refused query switches those over for a while.
    /// </summary>
    private static TableItem[] Detect(ProxyNode node, string toDns, string? egress) =>
    [
        new NamedSet("dns-down", node.Family.AddressType) { TimeoutSeconds = 10 },
        new Chain("dns-zone", $$"""
            {{toDns}} {{Listens}} return
            {{toDns}} iifname "lo" update @dns-down { {{node.Family.Keyword}} daddr } return
            {{node.Family.Keyword}} daddr {{node.NameServer}} udp dport 53 ct original zone set {{Zone}}
            """) { Hook = "type filter hook prerouting priority -299" },
        new Chain("dns-pods", $"""
            {toDns} {Listens} return
            {(egress is null ? "" : $"{toDns} jump {egress}")}
            {toDns} {node.Family.Keyword} saddr @{ServiceChains.NodePods} goto {Forward}
            """) { Hook = "type nat hook prerouting priority -99" },
        new Chain("dns-host", $"{node.Family.Keyword} daddr @dns-down {IsDns} goto {Forward}")
        {
            Hook = "type nat hook output priority -99",
        },
    ];

    /// <summary>Queries leave with an address of the pod range, because peers accept no others.</summary>
    private static TableItem[] Send(ProxyNode node, DnsPeers peers) =>
    [
        new NamedSet(Peers, node.Family.AddressType),
        .. peers.Others.Select(static address => new Element(Peers, $"{address}")),
        new Chain(Forward, string.Join('\n', peers.Others.Select((one, index) =>
            $"numgen random mod {peers.Others.Count - index} == 0 meta mark set meta mark | {Mark} dnat to {one}"))),
        new Chain("dns-source", $"{node.Family.Keyword} daddr @{Peers} {IsDns} meta mark & {Mark} == {Mark} "
            + $"meta mark set meta mark ^ {Mark} snat to {peers.Own} fully-random")
        {
            Hook = "type nat hook postrouting priority 99",
        },
    ];
}
