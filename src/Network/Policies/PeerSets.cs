using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.Selection;
using IPAddress = System.Net.IPAddress;

namespace Keelson.Network.Policies;

/// <summary>
/// The addresses behind the selectors of policies, as sets. Policies with the same selectors share one, and a pod that
/// comes or goes is one element.
/// </summary>
internal sealed class PeerSets
{
    private readonly IPFamily _family;
    private readonly IReadOnlyList<Namespace> _namespaces;
    private readonly ILookup<string, (Pod Pod, IPAddress Address)> _pods;
    private readonly Dictionary<string, TableItem[]> _sets = new(StringComparer.Ordinal);

    public PeerSets(PolicyInputs inputs, ProxyNode node)
    {
        _family = node.Family;
        _namespaces = inputs.Namespaces;
        // A new pod may have reused the address of one that the API server still lists.
        Pods =
        [
            .. (from pod in node.NameServer is { } server ? inputs.Pods.Append(NameServerAt(server)) : inputs.Pods
                let address = PodAddresses.Of(pod, node.Family)
                where address is not null
                orderby pod.Metadata.DeletionTimestamp is not null, pod.Metadata.CreationTimestamp descending
                select (Pod: pod, Address: address)).DistinctBy(static entry => entry.Address),
        ];
        _pods = Pods.ToLookup(static pod => pod.Pod.Metadata.Namespace);
    }

    /// <summary>All that have an address.</summary>
    public IReadOnlyList<(Pod Pod, IPAddress Address)> Pods { get; }

    /// <summary>The sets that were asked for, with their elements.</summary>
    public IEnumerable<TableItem> Items => _sets.Values.SelectMany(static set => set);

    /// <summary>The ports that a pod has under a name.</summary>
    public static IEnumerable<int> PortsOf(Pod pod, string protocol, string name) =>
        from port in PodAddresses.PortsOf(pod)
        where port.Name == name && NftKeywords.ProtocolOf(port.Protocol) == protocol
            && NftKeywords.IsPort(port.ContainerPortValue)
        select port.ContainerPortValue;

    /// <summary>The name of the set with the pods that a peer of a policy in the namespace selects.</summary>
    public string Select(NetworkPolicyPeer peer, string ns) => Add(
        ContentNames.Of("pods", Describe(peer, ns)),
        _family.AddressType,
        PodsOf(peer, ns).Select(static pod => pod.Address.ToString()));

    /// <summary>The name of the set with the address and the number of every port that has this name.</summary>
    /// <param name="peer">If it has selectors, the set has only its pods.</param>
    public string Named(string protocol, string port, NetworkPolicyPeer? peer, string ns)
    {
        var (scope, pods) = peer is { IpBlock: null } ? ($" {Describe(peer, ns)}", PodsOf(peer, ns)) : ("", Pods);
        return Add(
            ContentNames.Of("ports", $"{protocol} {port}{scope}"),
            $"{_family.AddressType} . inet_service",
            pods.SelectMany(pod => PortsOf(pod.Pod, protocol, port).Select(number => $"{pod.Address} . {number}")));
    }

    private static string Describe(NetworkPolicyPeer peer, string ns) =>
        (peer.NamespaceSelector is { } selector ? $"({LabelSelectors.Write(selector)})" : ns)
        + $"\n{LabelSelectors.Write(peer.PodSelector ?? new())}";

    private IEnumerable<(Pod Pod, IPAddress Address)> PodsOf(NetworkPolicyPeer peer, string ns)
    {
        IEnumerable<string> chosen = peer.NamespaceSelector is null ? [ns] : _namespaces
            .Where(ns => LabelSelectors.Matches(peer.NamespaceSelector, ns.Metadata.Labels))
            .Select(static ns => ns.Metadata.Name);
        return chosen.SelectMany(name => _pods[name]).Where(
            item => peer.PodSelector is null || LabelSelectors.Matches(peer.PodSelector, item.Pod.Metadata.Labels));
    }

    /// <summary>
    /// A stand-in pod for the node's DNS server, with the usual labels and ports of DNS pods, by which policies allow
    /// DNS.
    /// </summary>
    private static Pod NameServerAt(IPAddress address) => new()
    {
        Metadata = { Namespace = DnsRules.Namespace, Labels = new() { [DnsRules.Label] = DnsRules.Value } },
        Spec =
        {
            Containers =
            [
                new Container
                {
                    Ports =
                    [
                        new() { Name = "dns", Protocol = "UDP", ContainerPortValue = 53 },
                        new() { Name = "dns-tcp", Protocol = "TCP", ContainerPortValue = 53 },
                    ],
                },
            ],
        },
        Status = { PodIP = address.ToString() },
    };

    private string Add(string name, string type, IEnumerable<string> keys)
    {
        if (!_sets.ContainsKey(name))
        {
            _sets[name] = [new NamedSet(name, type), .. keys.Select(key => new Element(name, key))];
        }

        return name;
    }
}
