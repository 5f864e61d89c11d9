using Keelson.Objects.NetworkingV1;
using Keelson.Objects.Selection;
using IPAddress = System.Net.IPAddress;

namespace Keelson.Network.Policies;

/// <summary>
/// The usual egress rule allows DNS by the labels of its pods. Only a node's own policy engine knows that the node's
/// DNS server stands in for those pods, so with another engine the rule allows nothing.
/// </summary>
internal static class DnsRules
{
    public const string Namespace = "kube-system";
    public const string Label = "k8s-app";
    public const string Value = "kube-dns";

    private const int Port = 53;

    private static readonly Dictionary<string, string> PodLabels = new() { [Label] = Value };

    private static readonly Dictionary<string, string> NamespaceLabels =
        new() { ["kubernetes.io/metadata.name"] = Namespace };

    /// <summary>The namespaces whose policies allow DNS by labels, and not by the server's address too.</summary>
    public static IEnumerable<string> FindLabelsOnly(IEnumerable<NetworkPolicy> policies, IPAddress server) =>
        from policy in policies
        where policy.Spec.PolicyTypes?.Contains(Direction.Egress.Type) == true
        from rule in Direction.Egress.RulesOf(policy)
        where rule.Ports.Count == 0 || rule.Ports.Any(IsDns)
        group rule by policy.Metadata.Namespace into rules
        where rules.Any(rule => rule.Peers.Any(peer => NamesDnsPods(peer, rules.Key, rule.Ports.Count > 0)))
            && !rules.Any(rule => rule.Peers.Count == 0 || rule.Peers.Any(peer => Contains(peer.IpBlock, server)))
        select rules.Key;

    /// <summary>The policies that restrict egress in a namespace where no rule could allow DNS.</summary>
    public static IEnumerable<NetworkPolicy> FindDenying(IEnumerable<NetworkPolicy> policies) =>
        from policy in policies
        where policy.Spec.PolicyTypes?.Contains(Direction.Egress.Type) == true
        group policy by policy.Metadata.Namespace into same
        where !same.SelectMany(Direction.Egress.RulesOf).Any(rule =>
            (rule.Ports.Count == 0 || rule.Ports.Any(MayBeDns))
            && (rule.Peers.Count == 0 || same.Key == Namespace || rule.Peers.Any(LeavesItsNamespace)))
        from policy in same
        select policy;

    private static bool MayBeDns(NetworkPolicyPort port) =>
        port.Port is not { Text: null, Number: var first } || (first <= Port && Port <= (port.EndPort ?? first));

    private static bool LeavesItsNamespace(NetworkPolicyPeer peer) =>
        peer.IpBlock is not null || peer.NamespaceSelector is not null;

    private static bool IsDns(NetworkPolicyPort port) => port.Port is { Text: "dns" } or { Text: null, Number: Port };

    /// <param name="hasPort">A rule for all pods and all ports is not meant for DNS.</param>
    private static bool NamesDnsPods(NetworkPolicyPeer peer, string ns, bool hasPort) => peer.IpBlock is null
        && (peer.NamespaceSelector is { } spaces ? LabelSelectors.Matches(spaces, NamespaceLabels) : ns == Namespace)
        && LabelSelectors.Matches(peer.PodSelector ?? new(), PodLabels)
        && (hasPort || !LabelSelectors.Matches(peer.PodSelector ?? new(), null));

    private static bool Contains(IPBlock? block, IPAddress server) => block is not null
        && Addresses.ParseNetworks([block.Cidr]).Any(network => network.Contains(server))
        && !Addresses.ParseNetworks(block.Except).Any(network => network.Contains(server));
}
