using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Network.Routes;

/// <summary>How one node reaches the pods of all nodes.</summary>
internal sealed class RoutePlan
{
    /// <summary>What is assumed of a link that is not known.</summary>
    public const int EthernetMtu = 1500;

    /// <summary>What every host has to accept (RFC 791, RFC 8200).</summary>
    public const int IPv4MtuMin = 576, IPv6MtuMin = 1280;

    private readonly RoutedNode _own;
    private readonly IReadOnlyList<MachineAddress> _machine;
    private readonly PodNetworkMode _mode;
    private readonly Dictionary<string, (RoutedNode Node, NodeRoutes Part)> _others = new(StringComparer.Ordinal);
    private readonly List<string> _problems = [];

    /// <summary>The ranges that have a route.</summary>
    private readonly SortedSet<IPNetwork> _taken;

    /// <summary>The addresses of the other nodes, sorted so that those in a range can be found.</summary>
    private readonly SortedSet<IPNetwork> _addresses = new(PodRanges.ByAddress);

    /// <summary>Nodes behind a NAT may share an address.</summary>
    private readonly SetMap<IPAddress, string> _nodesByAddress = new();

    private readonly SetMap<IPFamily, TunnelPeer> _peersByTunnel = new();

    private RoutePlan(RoutedNode own, IReadOnlyList<MachineAddress> machine, PodNetworkMode mode)
    {
        _own = own;
        _machine = machine;
        _mode = mode;
        _taken = new(own.Ranges, PodRanges.ByAddress);
    }

    /// <summary>From where this node's pods get addresses; empty if its ranges cannot be used.</summary>
    public IReadOnlyList<IPNetwork> OwnRanges { get; private set; } = [];

    /// <summary>The user's MTU for pods and tunnels; null to derive it from the node's link.</summary>
    public int? GivenMtu { get; set; }

    /// <summary>
    /// Leaves room for a tunnel even while there is none: running pods keep their MTU when a node joins.
    /// </summary>
    public int PodMtu => MtuOf(_own.Addresses.Select(static address => address.Family).DefaultIfEmpty().Min());

    /// <summary>
    /// Each pod has a route of its own. Packets to the rest of the own ranges must not leave, and with WireGuard
    /// neither must those to the rest of the cluster's.
    /// </summary>
    public IReadOnlyList<PlannedRoute> Routes =>
    [
        .. OwnRanges.Select(static range => new PlannedRoute(range)),
        .. _others.Values.SelectMany(static other => other.Part.Routes),
        .. EncryptedRanges.Select(static all => new PlannedRoute(all)),
    ];

    /// <summary>The cluster's ranges, if nothing may be sent to them in the clear.</summary>
    public IEnumerable<IPNetwork> EncryptedRanges =>
        Addresses.ParseNetworks(_mode == PodNetworkMode.WireGuard ? _own.ClusterRanges.Split(',') : [])
            .Where(all => OwnRanges.Any(own => all.PrefixLength < own.PrefixLength && all.Contains(own.BaseAddress)));

    /// <summary>The ranges of this node, and those of others that have a route.</summary>
    public IReadOnlyCollection<IPNetwork> TakenRanges => _taken;

    public IReadOnlyList<Tunnel> Tunnels =>
    [
        .. _others.Values.SelectMany(static other => other.Part.Peers).GroupBy(static peer => peer.Node.Family)
            .Select(peers => TunnelOf(peers.Key, [.. peers])),
    ];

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
        RoutedNode[] others = Array.FindAll(all, node => node.Name != nodeName);
        Array.ForEach(others, plan.AddAddresses);
        Array.ForEach(others, node => plan.Add(node));
        return plan;
    }

    /// <summary>The ranges of another node that have a route.</summary>
    public IReadOnlyList<IPNetwork> RangesOf(string name) =>
        _others.TryGetValue(name, out var other) ? other.Part.Routes.ConvertAll(static route => route.Destination) : [];

    /// <summary>Follows a change of one node, at a cost that does not depend on the number of others.</summary>
    /// <param name="node">Null if the node is gone.</param>
    /// <returns>
    /// Null if the change may concern other nodes or a whole tunnel. The plan must then be made anew.
    /// </returns>
    public (NodeRoutes Before, NodeRoutes After)? Replace(string name, RoutedNode? node)
    {
        if (name == _own.Name || _problems.Count > 0
            || node?.Addresses.Any(address => _taken.Contains(PodRanges.Only(address))) == true)
        {
            return null;
        }

        HashSet<IPFamily> tunnels = [.. _peersByTunnel.Keys];
        NodeRoutes before = Remove(name);
        AddAddresses(node);
        NodeRoutes after = node is null ? new() : Add(node);
        return _problems.Count == 0 && tunnels.SetEquals(_peersByTunnel.Keys) ? (before, after) : null;
    }

    private void AddOwnRanges()
    {
        foreach (IPNetwork range in _own.Ranges)
        {
            if ((PodRanges.CapacityOf(range) == 0 ? "has no room for a pod" : FindOverlap(range)) is { } reason)
            {
                _problems.Add($"the pod range {range} of this node {reason}: {AdviseOn(range)}");
            }
        }

        OwnRanges = _problems.Count == 0 ? _own.Ranges : [];
    }

    /// <summary>
    /// Links whose networks lie within the node's own range are most likely those of its former pod network, as
    /// flannel.1 and cni0 are. Nothing proves that, so a person has to delete them.
    /// </summary>
    private string AdviseOn(IPNetwork range)
    {
        const string Otherwise = "a node's range never changes, so move that network, or start a new cluster with "
            + "another --cluster-cidr";
        string[] links =
        [
            .. _machine.Where(each => range.Contains(each.Address) && each.PrefixLength >= range.PrefixLength)
                .Select(static each => each.Link)
                .Except(_machine.Where(each => _own.Addresses.Contains(each.Address)).Select(static each => each.Link))
                .Except(["lo"]),
        ];
        if (links.Length == 0)
        {
            return Otherwise;
        }

        string commands = string.Join("; ", links.Select(static link => $"ip link delete {link}"));
        return $"if a former pod network such as flannel has left this behind, run `{commands}`, and restart this "
            + $"node's pods. Otherwise, {Otherwise}";
    }

    /// <summary>
    /// WireGuard's plan skips an address that lies in a pod range. Otherwise a node could name one, and so cut off the
    /// node that has the range.
    /// </summary>
    private void AddAddresses(RoutedNode? node)
    {
        foreach (IPAddress address in _mode == PodNetworkMode.WireGuard ? [] : node?.Addresses ?? [])
        {
            _nodesByAddress.Add(address, node!.Name);
            _addresses.Add(PodRanges.Only(address));
        }
    }

    private NodeRoutes Add(RoutedNode node)
    {
        var part = new NodeRoutes();
        _others[node.Name] = (node, part);
        // A node gets its range when it registers, and reports its addresses a moment later.
        bool isKnown = node.Addresses.Count > 0 || _mode == PodNetworkMode.WireGuard;
        foreach (IPNetwork range in isKnown ? node.Ranges.Where(IsOfOwnFamily) : [])
        {
            string? reason = FindOverlap(range)
                ?? (_addresses.TryGetValue(range, out IPNetwork met) ? $"has the address of a node, {met.BaseAddress}"
                : _taken.TryGetValue(range, out met) ? $"overlaps {met} of another node"
                : AddRoute(node, range, part));
            if (reason is null)
            {
                _taken.Add(range);
            }
            else
            {
                _problems.Add($"the pod range {range} of the node {node.Name} gets no route: it {reason}");
            }
        }

        part.Peers.ForEach(peer => _peersByTunnel.Add(peer.Node.Family, peer));
        return part;
    }

    private NodeRoutes Remove(string name)
    {
        if (!_others.Remove(name, out var other))
        {
            return new();
        }

        foreach (IPAddress address in other.Node.Addresses)
        {
            _nodesByAddress.Remove(address, name);
            if (_nodesByAddress[address].Count == 0)
            {
                _addresses.Remove(PodRanges.Only(address));
            }
        }

        other.Part.Routes.ForEach(route => _taken.Remove(route.Destination));
        other.Part.Peers.ForEach(peer => _peersByTunnel.Remove(peer.Node.Family, peer));
        return other.Part;
    }

    private bool IsOfOwnFamily(IPNetwork range) =>
        _own.Ranges.Any(own => own.BaseAddress.Family == range.BaseAddress.Family);

    private string? FindOverlap(IPNetwork range) =>
        _machine.FirstOrDefault(address => PodRanges.Overlap(address.Network, range)) is { } met
            ? $"overlaps the network {met.Network} of {met.Link}"
            : null;

    /// <summary>
    /// Only the addresses that the two nodes announce count, not what other links they share, so that the other node
    /// comes to the same choice. Returns why there is no route; null if there is one.
    /// </summary>
    private string? AddRoute(RoutedNode node, IPNetwork range, NodeRoutes part)
    {
        // The routes of the WireGuard devices override this one. Without them, packets must not leave in the clear.
        if (_mode == PodNetworkMode.WireGuard || node.IsEncrypted)
        {
            part.Routes.Add(new PlannedRoute(range));
            return null;
        }

        if (node.Addresses.Any(address => _machine.Any(local => local.Address.Equals(address))))
        {
            return "belongs to a node with an address of this machine; behind NAT, use --pod-network wireguard";
        }

        IPFamily family = range.BaseAddress.Family;
        if (_mode != PodNetworkMode.Vxlan && node.AddressOf(family) is { } neighbour
            && LinkOf(family) is { } link && link.Network.Contains(neighbour))
        {
            part.Routes.Add(new PlannedRoute(range, link.Link, neighbour));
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

        part.Peers.Add(new TunnelPeer(range.BaseAddress, node.TunnelMac, remote));
        part.Routes.Add(new PlannedRoute(range, Tunnel.NameOf(remote.Family), range.BaseAddress));
        return null;
    }

    private MachineAddress? LinkOf(IPFamily family) =>
        _own.AddressOf(family) is { } address
            ? _machine.FirstOrDefault(local => local.Address.Equals(address))
            : null;

    private int MtuOf(IPFamily family)
    {
        int link = LinkOf(family)?.Mtu ?? EthernetMtu;
        int mtu = GivenMtu ?? _mode switch
        {
            PodNetworkMode.Routes => link,
            PodNetworkMode.WireGuard => MeshDevices.PodMtuOf(link, _own.Ranges[0].BaseAddress.Family),
            _ => link - Tunnel.OverheadOf(family),
        };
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
