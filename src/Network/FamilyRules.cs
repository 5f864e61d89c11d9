using Keelson.Network.Policies;
using Keelson.Network.Routes;
using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network;

/// <summary>Everything in a node's table of one family: services, host ports, masquerading and policies.</summary>
internal sealed class FamilyRules
{
    private TableItem[] _chains = [];
    private TableItem[] _serviceRanges = [];
    private List<TableItem> _policies = [];
    private TableItem[] _dnsFailover = [];
    private TableItem[] _vxlanGuard = [];
    private DnsPeers? _dnsPeers;
    private bool _guardsVxlan;
    private bool _masqueradesPods;

    public FamilyRules(ProxyNode node)
    {
        Node = node;
        Table = new RuleTable(node.Family);
        Services = new ServiceTable(Table, node);
        SetPodRanges(new PodNetworks([], null));
        SetServiceRanges([], []);
    }

    public ProxyNode Node { get; }

    public RuleTable Table { get; }

    public ServiceTable Services { get; }

    /// <summary>False for a family that the cluster does not use, and which the kernel may lack.</summary>
    public bool IsNeeded => _masqueradesPods || _guardsVxlan || !Services.IsEmpty || _policies.Count > 0;

    public void SetPodRanges(PodNetworks pods)
    {
        _masqueradesPods =
            pods.OfCluster is not null && pods.OfNode.Any(network => network.BaseAddress.Family == Node.Family);
        Table.Replace(_chains, _chains = [.. ServiceChains.Of(Node, pods)]);
    }

    /// <param name="ranges">The ranges of all cluster IPs. Packets to an address without a service are dropped.</param>
    /// <param name="nodes">Addresses of nodes. A range that contains one is ignored: it would cut the node off.</param>
    public void SetServiceRanges(IEnumerable<IPNetwork> ranges, IReadOnlyList<IPAddress> nodes)
    {
        IEnumerable<IPNetwork> virtualOnly = ranges.Where(range => !nodes.Any(range.Contains));
        Table.Replace(
            _serviceRanges,
            _serviceRanges = [NamedSet.OfNetworks(ServiceChains.ServiceRanges, Node.Family, virtualOnly)]);
    }

    /// <param name="vxlan">Null if the node makes no VXLAN links.</param>
    /// <param name="nodes">The addresses of all nodes, which are the only ones that may send to those links.</param>
    public void SetVxlan(RouteSettings? vxlan, IReadOnlyList<IPAddress> nodes)
    {
        _guardsVxlan = vxlan is not null && nodes.Any(address => address.Family == Node.Family);
        Table.Replace(
            _vxlanGuard, _vxlanGuard = vxlan is null ? [] : [.. TunnelGuard.OfVxlan(Node.Family, vxlan, nodes)]);
    }

    public void SetService(string ns, string name, Service? service, IReadOnlyList<EndpointSlice> slices) =>
        Services.Set($"service {ns}/{name}", ServicePlan.Of(service, slices, Node));

    public void SetHostPorts(string ns, string name, Pod? pod) =>
        Services.Set($"pod {ns}/{name}", HostPortPlan.Of(pod, Node));

    public void SetPolicies(PolicyInputs inputs)
    {
        Table.Replace(_policies, _policies = PolicyPlan.Of(inputs, Node));
        SetDnsPeers(_dnsPeers);
    }

    /// <param name="peers">Null if nodes do not answer for each other.</param>
    public void SetDnsPeers(DnsPeers? peers)
    {
        _dnsPeers = peers;
        string? egress = _policies.Count > 0 ? Direction.Egress.Name : null;
        Table.Replace(_dnsFailover, _dnsFailover = peers is null ? [] : [.. DnsFailover.Of(Node, peers, egress)]);
    }
}
