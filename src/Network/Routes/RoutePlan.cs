using Keelson.Objects.CoreV1;

namespace Keelson.Network.Routes;

/// <summary>How one node reaches the pods of all nodes.</summary>
internal sealed class RoutePlan
{
    /// <summary>What is assumed of a link that is not known.</summary>
    public const int EthernetMtu = 1500;

    private const int IPv6MtuMin = 1280;

    private readonly RoutedNode _own;
    private readonly IReadOnlyList<MachineAddress> _machine;
    private readonly PodNetworkMode _mode;
    private readonly List<PlannedRoute> _routes = [];
    private readonly List<TunnelPeer> _peers = [];
    private readonly List<string> _problems = [];

    private RoutePlan(RoutedNode own, IReadOnlyList<MachineAddress> machine, PodNetworkMode mode)
    {
        _own = own;
        _machine = machine;
        _mode = mode;
    }

    /// <summary>From where this node's pods get addresses; empty if its ranges cannot be used.</summary>
    public IReadOnlyList<IPNetwork> OwnRanges { get; private set; } = [];

    /// <summary>
    /// Leaves room for a tunnel even while there is none: running pods keep their MTU when a node joins.
    /// </summary>
    public int PodMtu => MtuOf(_own.Addresses.Select(static address => address.Family).DefaultIfEmpty().Min());

    public IReadOnlyList<PlannedRoute> Routes => _routes;

    public IReadOnlyList<Tunnel> Tunnels =>
        [.. _peers.GroupBy(static peer => peer.Node.Family).Select(peers => TunnelOf(peers.Key, [.. peers]))];

    /// <summary>What is left out and why, in sentences.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Null while the node is unknown or has no range.</summary>
    /// <param name="nodeName">The node that is planned for.</param>
    /// <param name="mode">Whether to use routes, tunnels or both.</param>
    /// <param name="isOurs">Otherwise another plugin connects the pods, and has links in the node's ranges.</param>
    public static RoutePlan? Of(
        string nodeName, IEnumerable<Node> nodes, IReadOnlyList<MachineAddress> machine, PodNetworkMode mode,
        bool isOurs = true)
    {
        // If two nodes claim the same addresses, all nodes prefer the older one.
        RoutedNode[] all =
        [
            .. nodes.OrderBy(static node => node.Metadata.CreationTimestamp)
                .ThenBy(static node => node.Metadata.Name, StringComparer.Ordinal)
                .Select(RoutedNode.Of).OfType<RoutedNode>(),
        ];
        if (Array.Find(all, node => node.Name == nodeName) is not { } own)
        {
            return null;
        }

        var plan = new RoutePlan(
            own,
            [.. machine.Where(address => isOurs || !own.Ranges.Any(range => range.Contains(address.Address)))],
            mode);
        plan.AddOwnRanges();
        plan.AddOthers([.. all.Where(node => node.Name != nodeName)]);
        return plan;
    }

    private void AddOwnRanges()
    {
        foreach (IPNetwork range in _own.Ranges)
        {
            if ((PodRanges.CapacityOf(range) == 0 ? "has no room for a pod" : FindOverlap(range)) is { } reason)
            {
                _problems.Add($"the pod range {range} of this node {reason}: choose another --cluster-cidr");
            }
        }

        if (_problems.Count == 0)
        {
            OwnRanges = _own.Ranges;
            // Each pod has a route of its own. Packets to the rest must not leave by the default route.
            _routes.AddRange(OwnRanges.Select(static range => new PlannedRoute(range)));
        }
    }

    private void AddOthers(RoutedNode[] others)
    {
        var taken = new SortedSet<IPNetwork>(_own.Ranges, PodRanges.ByAddress);
        var nodes = new SortedSet<IPNetwork>(
            others.SelectMany(static node => node.Addresses).Select(PodRanges.Only), PodRanges.ByAddress);
        HashSet<IPFamily> families = [.. _own.Ranges.Select(static range => range.BaseAddress.Family)];
        // A node gets its range when it registers, and reports its addresses a moment later.
        foreach (RoutedNode node in others.Where(static node => node.Addresses.Count > 0))
        {
            foreach (IPNetwork range in node.Ranges.Where(range => families.Contains(range.BaseAddress.Family)))
            {
                string? reason = FindOverlap(range)
                    ?? (nodes.TryGetValue(range, out IPNetwork met) ? $"has the address of a node, {met.BaseAddress}"
                    : taken.TryGetValue(range, out met) ? $"overlaps {met} of another node"
                    : AddRoute(node, range));
                if (reason is null)
                {
                    taken.Add(range);
                }
                else
                {
                    _problems.Add($"the pod range {range} of the node {node.Name} gets no route: it {reason}");
                }
            }
        }
    }

    private string? FindOverlap(IPNetwork range) =>
        _machine.FirstOrDefault(address => PodRanges.Overlap(address.Network, range)) is { } met
            ? $"overlaps the network {met.Network} of {met.Link}"
            : null;

    /// <summary>
    /// Only the addresses that the two nodes announce count, not what other links they share, so that the other node
    /// comes to the same choice. Returns why there is no route; null if there is one.
    /// </summary>
    private string? AddRoute(RoutedNode node, IPNetwork range)
    {
        if (node.Addresses.Any(address => _machine.Any(local => local.Address.Equals(address))))
        {
            return "belongs to a node with an address of this machine";
        }

        IPFamily family = range.BaseAddress.Family;
        if (_mode != PodNetworkMode.Vxlan && node.AddressOf(family) is { } neighbour
            && LinkOf(family) is { } link && link.Network.Contains(neighbour))
        {
            _routes.Add(new PlannedRoute(range, link.Link, neighbour));
            return null;
        }

        if (_mode == PodNetworkMode.Routes)
        {
            return $"needs an {family} address of both nodes on one link, or --pod-network auto";
        }

        if (node.Addresses.Where(address => _own.AddressOf(address.Family) is not null)
            .MinBy(static address => address.Family)
            is not { } remote)
        {
            return "needs an address of both nodes in the same family";
        }

        _peers.Add(new TunnelPeer(range.BaseAddress, node.TunnelMac, remote));
        _routes.Add(new PlannedRoute(range, Tunnel.NameOf(remote.Family), range.BaseAddress));
        return null;
    }

    private MachineAddress? LinkOf(IPFamily family) =>
        _own.AddressOf(family) is { } address
            ? _machine.FirstOrDefault(local => local.Address.Equals(address))
            : null;

    private int MtuOf(IPFamily family)
    {
        int mtu = (LinkOf(family)?.Mtu ?? EthernetMtu)
            - (_mode == PodNetworkMode.Routes ? 0 : Tunnel.OverheadOf(family));
        // Below this MTU the kernel disables IPv6 on a link.
        return _own.Ranges.Any(static network => network.BaseAddress.Family == IPFamily.IPv6)
            ? Math.Max(mtu, IPv6MtuMin)
            : mtu;
    }

    private Tunnel TunnelOf(IPFamily family, TunnelPeer[] peers) => new(
        LinkOf(family)?.Address ?? family.AnyAddress,
        _own.TunnelMac,
        MtuOf(family),
        [.. OwnRanges.Select(static range => range.BaseAddress)],
        peers);
}
