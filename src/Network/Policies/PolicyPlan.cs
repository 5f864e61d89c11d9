using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.Selection;
using IPAddress = System.Net.IPAddress;

namespace Keelson.Network.Policies;

/// <summary>
/// The rules by which a node enforces network policies for its own pods. They see a packet after its service was
/// replaced by a backend, and before its source is masqueraded.
/// </summary>
internal sealed class PolicyPlan
{
    private const string KnownPods = "known-pods";

    private readonly ProxyNode _node;
    private readonly string _ip;
    private readonly PeerSets _peers;
    private readonly ILookup<string, NetworkPolicy> _policies;

    private PolicyPlan(PolicyInputs inputs, ProxyNode node)
    {
        _node = node;
        _ip = node.Family.Keyword;
        _peers = new PeerSets(inputs, node);
        _policies = inputs.Policies.ToLookup(static policy => policy.Metadata.Namespace);
    }

    /// <summary>Empty if no policy selects a pod of the node: its packets then pass no filter at all.</summary>
    public static List<TableItem> Of(PolicyInputs inputs, ProxyNode node)
    {
        if (inputs.Policies.Count == 0)
        {
            return [];
        }

        var plan = new PolicyPlan(inputs, node);
        Pod[] own = [.. inputs.Pods.Where(pod => pod.Spec.NodeName == node.Name && PodAddresses.IsInNetwork(pod))];
        Direction[] directions = [Direction.Ingress, Direction.Egress];
        return !own.Any(pod => directions.Any(direction => plan.Isolating(pod, direction).Any())) ? [] :
        [
            .. plan.BaseChains(),
            .. directions.SelectMany(direction => plan.Isolate(own, direction)),
            .. plan._peers.Items,
        ];
    }

    /// <summary>Whether the policy is about the pod.</summary>
    public static bool Selects(NetworkPolicy policy, Pod pod) => policy.Metadata.Namespace == pod.Metadata.Namespace
        && LabelSelectors.Matches(policy.Spec.PodSelector, pod.Metadata.Labels);

    private IEnumerable<(Pod Pod, IPAddress Address)> OwnPods =>
        _peers.Pods.Where(pod => pod.Pod.Spec.NodeName == _node.Name);

    /// <summary><see cref="DnsFailover"/> has checked these queries before it changed their destination.</summary>
    private string AcceptDnsFailover => _node.NameServer?.Family != _node.Family ? ""
        : $"{_ip} daddr @{DnsFailover.Peers} ct original {_ip} daddr {_node.NameServer} accept";

    private string[] UnlistedSources => _node.Family == IPFamily.IPv4 ? ["0.0.0.0/8"] : ["::/128", "fe80::/10"];

    private IEnumerable<NetworkPolicy> Isolating(Pod pod, Direction direction) =>
        from policy in _policies[pod.Metadata.Namespace]
        where policy.Spec.PolicyTypes?.Contains(direction.Type) == true && Selects(policy, pod)
        select policy;

    /// <summary>What the node itself sends passes neither chain, so probes reach every pod.</summary>
    private TableItem[] BaseChains() =>
    [
        new NamedSet(KnownPods, _node.Family.AddressType),
        new NamedSet(DnsFailover.Peers, _node.Family.AddressType),
        .. OwnPods.Select(static pod => new Element(KnownPods, pod.Address.ToString())),
        new Chain("forward", $"""
            ct state established,related accept
            {_ip} saddr . {_ip} daddr @{ServiceChains.Hairpins} accept
            {AcceptDnsFailover}
            jump {Direction.Egress.Name}
            jump {Direction.Ingress.Name}
            """) { Hook = "type filter hook forward priority 0" },
        new Chain("input", $"""
            ct state established,related accept
            iifname "lo" accept
            {(_node.Family == IPFamily.IPv6 ? "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept" : "")}
            jump {Direction.Egress.Name}
            """) { Hook = "type filter hook input priority 0" },
    ];

    private IEnumerable<TableItem> Isolate(Pod[] own, Direction direction)
    {
        string map = $"{direction.Name}-pods";
        string address = $"{_ip} {direction.Own}";
        // A pod runs before the API server knows its address. While a pod that must be isolated has none, drop all
        // unknown addresses in the node's range.
        bool isAwaited = own.Any(pod => pod.Status.PodIP.Length == 0 && Isolating(pod, direction).Any());
        string hold = isAwaited ? $"{address} @{ServiceChains.NodePods} {address} != @{KnownPods} drop" : "";
        yield return new NamedSet(map, $"{_node.Family.AddressType} : verdict");
        yield return new Chain(direction.Name, $"{address} vmap @{map}\n{hold}\n{DropUnlisted(own, direction)}");
        foreach ((Pod pod, IPAddress of) in OwnPods.Where(pod => Isolating(pod.Pod, direction).Any()))
        {
            var chain = Chain.Shared(direction.Name, [.. Allow(pod, direction), "drop"]);
            yield return chain;
            yield return new Element(map, of.ToString(), $"jump {chain.Name}");
        }
    }

    /// <summary>
    /// A pod can also send from addresses that no status lists: the unspecified one, and its link-local IPv6 address,
    /// which it has in an IPv4 cluster too. They do not tell which pod sends, so no pod may use them.
    /// </summary>
    private string DropUnlisted(Pod[] own, Direction direction) =>
        direction == Direction.Egress && own.Any(pod => Isolating(pod, direction).Any())
            ? string.Join('\n', UnlistedSources
                .Select(network => $"{_ip} saddr {network} iifname \"{PodAddresses.LinkPrefix}*\" drop"))
            : "";

    private IEnumerable<string> Allow(Pod pod, Direction direction) =>
        (from policy in Isolating(pod, direction)
         from rule in direction.RulesOf(policy)
         from peer in rule.Peers.DefaultIfEmpty()
         from address in peer is null ? [""] : Match(peer, pod, direction)
         from port in rule.Ports.Count == 0 ? [""] : rule.Ports.SelectMany(port => Match(port, peer, pod, direction))
         select $"{address}{port}return").Distinct().Order(StringComparer.Ordinal);

    /// <summary>Alternative conditions, each with a trailing space.</summary>
    private IEnumerable<string> Match(NetworkPolicyPeer peer, Pod pod, Direction direction)
    {
        string address = $"{_ip} {direction.Other}";
        if (peer.IpBlock is not { } block)
        {
            return [$"{address} @{_peers.Select(peer, pod.Metadata.Namespace)} "];
        }

        // Skipping an exception that cannot be read would allow what it forbids.
        if (Addresses.ParseNetworks(block.Except).Count() < block.Except?.Count)
        {
            return [];
        }

        IEnumerable<IPNetwork> OfFamily(IEnumerable<string>? texts) =>
            Addresses.ParseNetworks(texts).Where(network => network.BaseAddress.Family == _node.Family);

        string exceptions = string.Concat(OfFamily(block.Except).Select(network => $"{address} != {network} "));
        return OfFamily([block.Cidr]).Select(network => $"{address} {network} {exceptions}");
    }

    private IEnumerable<string> Match(NetworkPolicyPort port, NetworkPolicyPeer? peer, Pod pod, Direction direction)
    {
        if (NftKeywords.ProtocolOf(port.Protocol) is not { } protocol)
        {
            return [];
        }

        IEnumerable<string> ports = port.Port switch
        {
            null => [""],
            // A named port refers to the destination pod.
            { Text: { } name } when direction == Direction.Ingress =>
                PeerSets.PortsOf(pod, protocol, name).Select(static number => $"th dport {number} "),
            { Text: { } name } =>
                [$"{_ip} daddr . th dport @{_peers.Named(protocol, name, peer, pod.Metadata.Namespace)} "],
            { Number: var first } when !NftKeywords.IsPort(first) => [],
            { Number: var first } when NftKeywords.IsPort(port.EndPort) && port.EndPort > first =>
                [$"th dport {first}-{port.EndPort} "],
            { Number: var only } => [$"th dport {only} "],
        };
        return ports.Select(port => $"meta l4proto {protocol} {port}");
    }
}
