using System.Text;
using Keelson.Base.Codec;
using Keelson.Network.Routes;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Services;

/// <summary>
/// Where nodes take DNS queries for each other: at the first address of their pod ranges. These addresses are routed
/// like pods, so they stay when a node's own address changes, and open no port to the outside.
/// </summary>
/// <param name="Others">The addresses of the nodes that answer for this one.</param>
internal sealed record DnsPeers(IPAddress Own, IReadOnlyList<IPAddress> Others)
{
    /// <summary>Several, because the choice cannot change while this node's process is down.</summary>
    private const int CountMax = 4;

    /// <summary>Null if the node serves no DNS in this family, or has no pod range in it.</summary>
    public static DnsPeers? Of(ProxyNode node, IReadOnlyList<Node> nodes)
    {
        IEnumerable<IPAddress> AddressOf(Node one) => (RoutedNode.Of(one)?.Ranges ?? [])
            .Select(static range => range.BaseAddress).Where(address => address.Family == node.Family);
        bool IsOwn(Node one) => one.Metadata.Name == node.Name;
        if (node.NameServer?.Family != node.Family
            || nodes.Where(IsOwn).SelectMany(AddressOf).FirstOrDefault() is not { } own)
        {
            return null;
        }

        return new DnsPeers(own,
        [
            .. nodes.Where(node => !IsOwn(node) && NodeStates.IsReady(node))
                .OrderBy(static node => node.Spec.Unschedulable)
                .ThenBy(peer => Hash64.Compute(Encoding.UTF8.GetBytes($"{node.Name} {peer.Metadata.Name}")))
                .SelectMany(AddressOf).Except([own]).Take(CountMax),
        ]);
    }
}
