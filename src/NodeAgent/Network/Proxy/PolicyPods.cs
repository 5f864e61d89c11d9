using System.Collections.Concurrent;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network;
using Keelson.Network.Policies;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// Finds the pods that a node's policy rules depend on: its own, the peers of their policies, and others that show one
/// of their addresses. The rest of the cluster is not read, and its changes cause no plan.
/// </summary>
internal sealed class PolicyPods : IObjectHandler<Pod>
{
    private const string ByNode = "policy-node";
    private const string ByAddress = "policy-address";
    private const string ByPortName = "policy-port";

    private readonly string _node;
    private readonly ILister<Pod> _pods;
    private readonly LabelIndex<Pod> _labelled;
    private readonly Action _changed;
    private volatile Interest _interest = new([], [], []);

    /// <param name="pods">The pods of all nodes. The caller adds this object as a handler.</param>
    /// <param name="changed">Called when <see cref="Read"/> may have another result.</param>
    public PolicyPods(string node, SharedInformer<Pod> pods, Action changed)
    {
        (_node, _pods, _labelled, _changed) = (node, pods.Lister, new LabelIndex<Pod>(pods), changed);
        pods.AddIndex(ByNode, static pod => [pod.Spec.NodeName]);
        pods.AddIndex(ByAddress, AddressesOf);
        pods.AddIndex(ByPortName, PortNamesOf);
    }

    /// <summary>Inputs that give the same rules as all policies and pods would.</summary>
    /// <param name="sandboxes">See <see cref="PolicyInputs.With"/>.</param>
    public PolicyInputs Read(
        ILister<NetworkPolicy> all, IReadOnlyList<Namespace> namespaces, IReadOnlyList<Pod> sandboxes)
    {
        IReadOnlyList<Pod> own = _pods.ByIndex(ByNode, _node);
        NetworkPolicy[] policies =
        [
            .. from pods in own.Concat(sandboxes).GroupBy(static pod => pod.Metadata.Namespace)
               from policy in all.List(pods.Key)
               where pods.Any(pod => PolicyPlan.Selects(policy, pod))
               select policy,
        ];

        // The handler learns what matters before that is read, so a change is either read or reported.
        Interest interest = _interest = new(
            [.. policies.SelectMany(policy => PeersOf(policy, namespaces))], [.. policies.SelectMany(OpenPortsOf)], []);
        Pod[] selected =
        [
            .. own,
            .. interest.Peers.SelectMany(Select),
            .. interest.PortNames.SelectMany(name => _pods.ByIndex(ByPortName, name)),
        ];
        IEnumerable<Pod> sharing = selected.Concat(sandboxes).SelectMany(AddressesOf)
            .Where(address => interest.Addresses.TryAdd(address, true))
            .SelectMany(address => _pods.ByIndex(ByAddress, address));
        return new PolicyInputs(policies, [.. selected.UnionBy(sharing, ObjectKey.Of)], namespaces).With(sandboxes);
    }

    public void Added(Pod value)
    {
        if (Matters(value))
        {
            _changed();
        }
    }

    public void Updated(Pod before, Pod after)
    {
        if (!FieldsOf(before).SequenceEqual(FieldsOf(after)) && (Matters(before) || Matters(after)))
        {
            _changed();
        }
    }

    public void Deleted(Pod last) => Added(last);

    private static IEnumerable<object?> FieldsOf(Pod pod) =>
    [
        pod.Metadata.Uid, pod.Metadata.DeletionTimestamp, pod.Spec.NodeName, PodAddresses.IsInNetwork(pod),
        .. pod.Status.PodIPs?.Select(static ip => ip.Ip) ?? [], .. pod.Metadata.Labels ?? [],
    ];

    private static IEnumerable<string> AddressesOf(Pod pod) => pod.Spec.HostNetwork ? [] : Addresses
        .ParseAll(pod.Status.PodIPs?.Select(static ip => ip.Ip) ?? [pod.Status.PodIP])
        .Select(static address => address.ToString());

    private static IEnumerable<string> PortNamesOf(Pod pod) =>
        PodAddresses.PortsOf(pod).Select(static port => port.Name).Where(static name => name.Length > 0).Distinct();

    /// <summary>The named ports that a policy allows on destinations that no selector narrows down.</summary>
    private static IEnumerable<string> OpenPortsOf(NetworkPolicy policy) => Direction.Egress.RulesOf(policy)
        .Where(static rule => rule.Peers.Count == 0 || rule.Peers.Any(static peer => peer.IpBlock is not null))
        .SelectMany(static rule => rule.Ports).Select(static port => port.Port?.Text).OfType<string>();

    private static IEnumerable<PeerSelector> PeersOf(NetworkPolicy policy, IReadOnlyList<Namespace> namespaces)
    {
        HashSet<string> NamespacesOf(NetworkPolicyPeer peer) => peer.NamespaceSelector is not { } selector
            ? [policy.Metadata.Namespace]
            : [.. namespaces.Where(ns => LabelSelectors.Matches(selector, ns.Metadata.Labels))
                .Select(static ns => ns.Metadata.Name)];
        return from rule in Direction.Ingress.RulesOf(policy).Concat(Direction.Egress.RulesOf(policy))
               from peer in rule.Peers
               where peer.IpBlock is null
               select new PeerSelector(NamespacesOf(peer), LabelSelectors.Read(peer.PodSelector ?? new()));
    }

    private IEnumerable<Pod> Select(PeerSelector peer) =>
        peer.Namespaces.SelectMany(ns => _labelled.Select(ns, peer.Selector));

    private bool Matters(Pod pod)
    {
        Interest interest = _interest;
        return pod.Spec.NodeName == _node || AddressesOf(pod).Any(interest.Addresses.ContainsKey)
            || interest.PortNames.Overlaps(PortNamesOf(pod))
            || Array.Exists(interest.Peers, peer => peer.Namespaces.Contains(pod.Metadata.Namespace)
                && LabelSelectors.MatchAll(peer.Selector, pod.Metadata.Labels));
    }

    private sealed record PeerSelector(HashSet<string> Namespaces, IReadOnlyList<LabelRequirement> Selector);

    private sealed record Interest(
        PeerSelector[] Peers, HashSet<string> PortNames, ConcurrentDictionary<string, bool> Addresses);
}
