using Keelson.Network.Routes;
using Keelson.Network.Rules;

namespace Keelson.Network.Services;

/// <summary>
/// The rules that keep others out of a node's VXLAN links. Policies trust the source address inside a datagram, and
/// the kernel takes datagrams from anybody.
/// </summary>
/// <remarks>
/// They are in the table of the Services, which every release replaces when it starts. A table of their own would
/// outlast a downgrade, and would then shut out each node that joins later.
/// </remarks>
internal static class TunnelGuard
{
    private const string Nodes = "node-addresses";

    /// <summary>Accepts VXLAN only from nodes. Other networks on the same port are left alone.</summary>
    /// <param name="nodes">The addresses of all nodes, in any family.</param>
    public static IEnumerable<TableItem> OfVxlan(IPFamily family, RouteSettings vxlan, IEnumerable<IPAddress> nodes)
    {
        string ip = family.Keyword;
        // The VNI follows the UDP header and four bytes of flags (RFC 7348, 5).
        string skipOthers = $"""
            meta l4proto != udp return
            udp dport != {vxlan.Port} return
            @th,96,24 != {vxlan.Vni} return
            """;
        return
        [
            new NamedSet(Nodes, family.AddressType),
            .. nodes.Where(address => address.Family == family).Distinct()
                .Select(static address => new Element(Nodes, $"{address}")),
            // Nodes send to each other's own addresses, never to those in a pod range.
            new Chain("vxlan-input", $"""
                {skipOthers}
                {ip} saddr @{Nodes} {ip} daddr != @{ServiceChains.NodePods} return
                udp dport {vxlan.Port} drop
                """) { Hook = "type filter hook input priority -10" },
            // The machine's own NAT rules could give a datagram an address that the other nodes do not accept.
            new Chain("vxlan-output", $"""
                {skipOthers}
                {ip} daddr @{Nodes} notrack
                """) { Hook = "type filter hook output priority -300" },
            // These datagrams would be masqueraded, and so arrive in this node's name.
            new Chain("vxlan-forward", $"""
                {skipOthers}
                {ip} daddr @cluster-pods {ip} daddr != @{Nodes} return
                {ip} saddr @{ServiceChains.NodePods} udp dport {vxlan.Port} drop
                ct status dnat udp dport {vxlan.Port} drop
                """) { Hook = "type filter hook forward priority -10" },
        ];
    }
}
