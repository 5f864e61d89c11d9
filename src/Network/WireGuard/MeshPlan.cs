using Keelson.Network.Routes;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.WireGuard;

/// <summary>
/// With whom one node talks through WireGuard. Of what other nodes say, only their keys and addresses are used, and a
/// lie about either harms nobody else.
/// </summary>
/// <param name="Peers">The nodes that have a range and keys.</param>
/// <param name="PodNetworks">The ranges of all nodes, with or without keys.</param>
/// <param name="PodMtu">It is also that of the relayed device.</param>
internal sealed record MeshPlan(
    MeshNode Own, IReadOnlyList<MeshNode> Peers, IReadOnlyList<IPNetwork> PodNetworks, int PodMtu)
{
    /// <summary>What is left out and why, in sentences.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    public IReadOnlyList<MachineAddress> Machine { get; init; } = [];

    /// <summary>Has room for a pod's packet inside a relayed one.</summary>
    public int DirectMtu => PodMtu + MeshDevices.OverheadOf(Own.LinkAddress.Family);

    /// <summary>Null while the node is unknown, or has no range that it can use.</summary>
    /// <param name="isOurs">Otherwise another plugin connects the pods.</param>
    /// <param name="mtu">See <see cref="RoutePlan.GivenMtu"/>.</param>
    public static MeshPlan? Of(
        string nodeName,
        IReadOnlyList<Node> nodes,
        IReadOnlyList<MachineAddress> machine,
        bool isOurs = true,
        int? mtu = null)
    {
        if (RoutePlan.Of(nodeName, nodes, machine, PodNetworkMode.WireGuard, isOurs)
            is not { OwnRanges.Count: > 0 } routes)
        {
            return null;
        }

        routes.GivenMtu = mtu;
        var pods = new SortedSet<IPNetwork>(routes.TakenRanges, PodRanges.ByAddress);
        var own = new MeshNode(nodeName, routes.OwnRanges)
        {
            Keys = PublishedKeys.Of(nodes.First(node => node.Metadata.Name == nodeName)),
        };
        List<MeshNode> peers = [];
        List<string> problems = [];
        foreach (Node node in nodes.OrderBy(static node => node.Metadata.CreationTimestamp)
            .ThenBy(static node => node.Metadata.Name, StringComparer.Ordinal))
        {
            if (Describe(node, routes.RangesOf(node.Metadata.Name), machine, pods) is not { } peer)
            {
                continue;
            }

            if (FindObstacle(own, peer) is { } obstacle)
            {
                problems.Add($"the node {peer.Name} is left out: {obstacle}");
            }
            else
            {
                peers.Add(peer);
            }
        }

        problems.AddRange(FindSharedKeys(peers));
        return new MeshPlan(own, peers, [.. pods], routes.PodMtu) { Problems = problems, Machine = machine };
    }

    /// <summary>All that matters of a node here. A heartbeat changes none of it.</summary>
    public static IEnumerable<object?> FieldsOf(Node node) =>
    [
        node.Metadata.Uid, PublishedKeys.Of(node), PublishedKeys.WantedRotationOf(node), IsMaster(node),
        RoutedNode.IsSimulated(node), node.Spec.PodCIDR, .. node.Spec.PodCIDRs ?? [], .. Addresses.OfNode(node),
        PublicNameOf(node),
    ];

    /// <summary>
    /// Adds the addresses that the peers' names have here. So a peer whose address changes is found again without the
    /// API server, which may be behind that very address.
    /// </summary>
    public MeshPlan WithNames(Func<string, IReadOnlyList<IPAddress>> find)
    {
        IEnumerable<IPEndPoint> EndpointsOf(string name) => find(name)
            .Where(address => IsUnicast(address) && !PodNetworks.Any(range => range.Contains(address)))
            .DistinctBy(static address => address.Family)
            .Select(static address => new IPEndPoint(address, MeshDevices.DirectPort));
        return this with
        {
            Peers =
            [
                .. Peers.Select(peer => peer.PublicName is not { } name
                    ? peer
                    : peer with { Endpoints = [.. peer.Endpoints.Union(EndpointsOf(name))] }),
            ],
        };
    }

    private static string? PublicNameOf(Node node) =>
        node.Status.Addresses?.Find(static address => address.Type == "ExternalDNS")?.Address;

    private static bool IsMaster(Node node) => node.Metadata.Labels?.ContainsKey(WellKnown.MasterLabel) == true;

    private static MeshNode? Describe(
        Node node, IReadOnlyList<IPNetwork> ranges, IReadOnlyList<MachineAddress> machine, SortedSet<IPNetwork> pods)
    {
        if (ranges.Count == 0 || PublishedKeys.Of(node) is not { } keys)
        {
            return null;
        }

        // A node in another home may have this machine's own address.
        IPAddress[] AddressesOf(string type) =>
        [
            .. RoutedNode.AddressesOf(node, type)
                .Where(address => IsUnicast(address) && !pods.Contains(PodRanges.Only(address))
                    && !machine.Any(local => local.Address.Equals(address)))
                .DistinctBy(static address => address.Family),
        ];

        IPAddress[] inner = AddressesOf("InternalIP");
        IPAddress[] near = Array.FindAll(inner, address => machine.Any(local => local.Network.Contains(address)));
        return new MeshNode(node.Metadata.Name, ranges)
        {
            Keys = keys,
            Endpoints =
            [
                .. near.Union(AddressesOf("ExternalIP")).Union(inner)
                    .Select(static address => new IPEndPoint(address, MeshDevices.DirectPort)),
            ],
            PublicName = PublicNameOf(node),
            IsMaster = IsMaster(node),
            NearAddresses = near,
        };
    }

    private static bool IsUnicast(IPAddress address) => address.Family == IPFamily.IPv4
        ? address.GetAddressBytes() is [> 0 and not 127 and < 224, ..]
        : !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal && !address.IsIPv6Multicast
            && !address.Equals(IPAddress.IPv6Any);

    private static string? FindObstacle(MeshNode own, MeshNode peer)
    {
        if (peer.LinkAddress.Family != own.LinkAddress.Family || PodRanges.CapacityOf(peer.Ranges[0]) == 0)
        {
            return $"expected a first range like {own.Ranges[0]}, found {peer.Ranges[0]}; let it leave and join again";
        }

        // WireGuard ignores a peer that has the device's own key.
        return peer.Keys!.Direct == own.Keys?.Direct || peer.Keys.Relayed == own.Keys?.Relayed
            ? "it has published this node's WireGuard key; if it is not to be trusted, remove it"
            : null;
    }

    private static IEnumerable<string> FindSharedKeys(List<MeshNode> peers) =>
        peers.GroupBy(static peer => peer.Keys!.Direct).Concat(peers.GroupBy(static peer => peer.Keys!.Relayed))
            .Where(static same => same.Count() > 1)
            .Select(static same => $"the nodes {same.First().Name} and {same.Last().Name} have published the same "
                + "WireGuard key, which one has copied; the one that no other node can talk to is not to be trusted")
            .Distinct();
}
