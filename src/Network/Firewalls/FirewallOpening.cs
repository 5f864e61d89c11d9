using Keelson.Network.Routes;
using Keelson.Network.Rules;
using Keelson.Network.Services;

namespace Keelson.Network.Firewalls;

/// <summary>
/// Traffic that the machine's firewall has to accept, because no other table can override its drop. Network policies
/// have their own table and still apply.
/// </summary>
/// <param name="Hook">"input" or "forward".</param>
/// <param name="Name">Stands for the match: a rule with another match needs another name.</param>
/// <param name="Iptables">The match, for iptables.</param>
/// <param name="Nft">The same for nft.</param>
internal sealed record FirewallOpening(string Hook, string Name, string Iptables, string Nft)
{
    /// <summary>Not just the program's name, which administrators use in their own comments.</summary>
    public const string CommentPrefix = "keelson-managed-";

    public string Comment => CommentPrefix + Name;

    public bool IsForWireGuard => Nft.Contains(MeshDevices.Prefix, StringComparison.Ordinal);

    /// <summary>Of the node's own ports, pods get only DNS and those that a Service leads to.</summary>
    public static IEnumerable<FirewallOpening> Of(ProxyNode node)
    {
        const string Pods = PodAddresses.LinkPrefix, Mark = ServiceChains.Masquerade, State = "-m conntrack --ctstate";
        yield return new("forward", "from-pods", $"-i {Pods}+", $"iifname \"{Pods}*\"");
        yield return new("forward", "to-pods", $"-o {Pods}+", $"oifname \"{Pods}*\"");
        // A node port or load balancer whose backend is on another node touches no pod's link here.
        yield return new("forward", "services", $"-m mark --mark {Mark}/{Mark}", $"meta mark & {Mark} == {Mark}");
        yield return new(
            "forward",
            "established",
            $"{State} DNAT {State} RELATED,ESTABLISHED",
            "ct status dnat ct state established,related");
        yield return new("input", "services", $"-i {Pods}+ {State} DNAT", $"iifname \"{Pods}*\" ct status dnat");
        foreach (FirewallOpening opening in node.HasWireGuard ? OfWireGuard(node.Family) : OfVxlan(node.Family))
        {
            yield return opening;
        }

        if (node.NameServer is { } dns && dns.Family == node.Family)
        {
            string name = $"dns-{Convert.ToHexStringLower(dns.GetAddressBytes())}";
            string toDns = $"{node.Family.Keyword} daddr {dns}";
            yield return new("input", name, $"-i {Pods}+ -d {dns}", $"iifname \"{Pods}*\" {toDns}");
            yield return new("input", $"{name}-relayed", $"-d {dns} {State} DNAT", $"{toDns} ct status dnat");
        }
    }

    /// <summary>The pings with which nodes check their paths. Without them a path would pass for broken.</summary>
    private static IEnumerable<FirewallOpening> OfVxlan(IPFamily family)
    {
        string icmp = IcmpOf(family);
        return Tunnel.Names.Select(link => new FirewallOpening(
            "input",
            $"{link.Split('.')[0]}-{icmp}",
            $"-i {link} -p {icmp}",
            $"iifname \"{link}\" meta l4proto {icmp}"));
    }

    private static string IcmpOf(IPFamily family) => family == IPFamily.IPv4 ? "icmp" : "icmpv6";

    /// <summary>What travels inside the direct device. Its own port is the administrator's to open.</summary>
    private static FirewallOpening[] OfWireGuard(IPFamily family)
    {
        const string Link = MeshDevices.DirectPrefix, Any = MeshDevices.Prefix;
        const int Port = MeshDevices.RelayedPort;
        string icmp = IcmpOf(family);
        return
        [
            new("forward", "relay", $"-i {Link}+ -o {Link}+", $"iifname \"{Link}*\" oifname \"{Link}*\""),
            new("input", "relayed", $"-i {Link}+ -p udp --dport {Port}", $"iifname \"{Link}*\" udp dport {Port}"),
            new("input", $"peers-{icmp}", $"-i {Any}+ -p {icmp}", $"iifname \"{Any}*\" meta l4proto {icmp}"),
        ];
    }
}
