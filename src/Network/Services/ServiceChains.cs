using Keelson.Network.Rules;

namespace Keelson.Network.Services;

/// <summary>The chains and maps that are there whatever the services are.</summary>
internal static class ServiceChains
{
    public const string Firewalls = "firewalls";
    public const string ClusterIPs = "cluster-ips";
    public const string Balancers = "balancers";
    public const string Hairpins = "hairpins";
    public const string ServiceRanges = "service-ranges";
    public const string NodePods = "node-pods";
    public const string Refuse = "refuse";
    public const string MarkStrangers = "mark-strangers";

    /// <summary>kube-proxy's bit for "masquerade this", which other programs know to leave alone.</summary>
    public const string Masquerade = "0x4000";

    /// <summary>
    /// Policies trust source addresses, so a pod must not send with another's. IPv6 has no rp_filter, and for IPv4
    /// the machine's loose setting overrules a link's strict one.
    /// </summary>
    private static readonly Chain ReversePath =
        new("reverse-path", $"""iifname "{PodAddresses.LinkPrefix}*" fib saddr . iif oif missing drop""")
        {
            Hook = "type filter hook prerouting priority -300",
        };

    public static IEnumerable<TableItem> Of(ProxyNode node, PodNetworks pods)
    {
        IPFamily family = node.Family;
        string address = family.AddressType;
        IPAddress? nameServer = node.NameServer?.Family == family ? node.NameServer : null;
        return
        [
            NamedSet.OfNetworks(NodePods, family, pods.OfNode),
            NamedSet.OfNetworks("cluster-pods", family, pods.OfCluster?.Concat(pods.OfNode) ?? [family.AnyNetwork]),
            new NamedSet(ClusterIPs, address),
            new NamedSet(Balancers, $"{address} . inet_proto . inet_service"),
            new NamedSet(Hairpins, $"{address} . {address}"),
            new NamedSet(Firewalls, $"{address} . inet_proto . inet_service : verdict"),
            .. Lookup.All.SelectMany(lookup => (NamedSet[])
            [
                new(lookup.Destinations, $"{lookup.KeyTypeOf(family)} : verdict"),
                new(lookup.Backends, $"{lookup.KeyTypeOf(family)} . classid : {address} . inet_service"),
            ]),
            .. OfDestinations(family.Keyword, family == IPFamily.IPv4 ? "127.0.0.0/8" : "::1/128", nameServer),
            .. OfSources(family.Keyword),
            .. pods.OfCluster is not null ? [ReversePath] : Array.Empty<Chain>(),
        ];
    }

    /// <summary>
    /// The name server's address is one of the node's, but must act as a cluster IP: host ports, node ports and the
    /// machine's own servers are not reached through it.
    /// </summary>
    private static Chain[] OfDestinations(string ip, string loopback, IPAddress? nameServer) =>
    [
        new("prerouting", $"""
            {ip} daddr {loopback} return
            {ip} daddr . meta l4proto . th dport vmap @{Firewalls}
            {ip} saddr != @{NodePods} jump outside
            goto services
            """) { Hook = "type nat hook prerouting priority -100" },
        // Traffic from loopback cannot be routed; relays handle it.
        new("output", $"""
            {ip} saddr {loopback} return
            {ip} daddr . meta l4proto . th dport vmap @{Firewalls}
            goto services
            """) { Hook = "type nat hook output priority -100" },
        new("outside", $"""
            {HostAddresses(ip)} vmap @outside-host-addresses
            {ip} daddr . meta l4proto . th dport vmap @outside-addresses
            {(nameServer is null ? "" : $"{ip} daddr {nameServer} return")}
            fib daddr type local meta l4proto . th dport vmap @outside-ports
            """),
        new("services", $"""
            {HostAddresses(ip)} vmap @host-addresses
            {ip} daddr . meta l4proto . th dport vmap @addresses
            {ip} daddr @{ClusterIPs} goto {Refuse}
            {(nameServer is null ? "" : $"{ip} daddr {nameServer} th dport 53 return")}
            {(nameServer is null ? "" : $"{ip} daddr {nameServer} goto {Refuse}")}
            fib daddr type local meta l4proto . th dport vmap @ports
            """),
        // The kernel rate-limits ICMP errors, but not TCP resets.
        new(Refuse, """
            meta l4proto tcp reject with tcp reset
            reject
            """),
    ];

    /// <summary>The key of a host port at a local address, ranked as <see cref="DestinationKind"/> says.</summary>
    private static string HostAddresses(string ip) => $"{ip} daddr != @{ClusterIPs} fib daddr type local "
        + $"{ip} daddr . meta l4proto . th dport != @{Balancers} {ip} daddr . meta l4proto . th dport";

    /// <summary>
    /// A reply must return through the node that did the DNAT; where it would not, the source is masqueraded too.
    /// </summary>
    /// <remarks>
    /// A packet that still has a cluster IP here came before its service's rules. It is dropped, as by kube-proxy
    /// (pkg/proxy/nftables/proxier.go: cluster-ips-check). If it left, conntrack would send its retransmissions the
    /// same way for two minutes, and also later connections from its port.
    /// </remarks>
    private static Chain[] OfSources(string ip) =>
    [
        new(MarkStrangers, $"""
            {ip} saddr @{NodePods} return
            {ip} daddr @{ClusterIPs} {ip} saddr @cluster-pods fib saddr type != local return
            meta mark set meta mark | {Masquerade}
            """),
        // The bit is cleared because vxlan's outer packet inherits the mark.
        new("postrouting", $"""
            oifname "lo" return
            {ip} daddr @{ServiceRanges} drop
            meta mark & {Masquerade} == {Masquerade} meta mark set meta mark ^ {Masquerade} masquerade fully-random
            {ip} saddr . {ip} daddr @{Hairpins} masquerade
            {ip} saddr @{NodePods} {ip} daddr != @cluster-pods masquerade fully-random
            """) { Hook = "type nat hook postrouting priority 100" },
    ];
}
