using System.Text;
using Keelson.Base.Codec;
using Keelson.Network.Routes;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Balancers;

/// <summary>
/// Ranks a node for each load balancer address on its links; an <see cref="AddressClaim"/> acts on that. All nodes read
/// the same objects and use the same hash, so a node that comes or goes moves only its own share (rendezvous hashing,
/// as in MetalLB's layer 2 mode).
/// </summary>
internal static class AnnouncementPlan
{
    /// <summary>
    /// The controller of the pool names its addresses in this condition. Others belong to a cloud or another balancer,
    /// which may answer for them itself.
    /// </summary>
    public const string PoolCondition = "AddressFromPool";

    /// <summary>The service's addresses that come from the pool and that nodes forward to its pods.</summary>
    public static IEnumerable<IPAddress> AddressesOf(Service service) =>
        service.Spec.Type == "LoadBalancer"
        && service.Status.Conditions?.Find(static condition => condition.Type == PoolCondition) is { } given
            ? Addresses.ParseAll(service.Status.LoadBalancer.Ingress
                    ?.Where(static ingress => ingress.IpMode != "Proxy").Select(static ingress => ingress.Ip))
                .Intersect(Addresses.ParseAll(given.Message.Split(',')))
            : [];

    /// <summary>Where this machine could answer for the service, whatever other nodes do.</summary>
    public static IEnumerable<Announcement> Reachable(Service service, IReadOnlyList<LinkNetwork> machine) =>
        from address in AddressesOf(service)
        where !machine.Any(network => network.Own.Equals(address))
        from link in machine.Where(network => network.Network.Contains(address)).Select(static network => network.Link)
            .Distinct()
        select new Announcement(link, address);

    /// <summary>All that matters of a node here. A heartbeat changes none of it.</summary>
    public static IEnumerable<object?> FieldsOf(Node node) =>
        [IsEligible(node), FitnessOf(node), .. Addresses.OfNode(node)];

    /// <param name="services">Each with its slices, which are read only for the traffic policy Local.</param>
    public static Dictionary<Announcement, Candidacy> Of(
        string own,
        IReadOnlyList<LinkNetwork> machine,
        IEnumerable<Node> nodes,
        IEnumerable<(Service Service, IEnumerable<EndpointSlice> Slices)> services)
    {
        Node[] real = [.. nodes.Where(static node => !RoutedNode.IsSimulated(node))];
        HashSet<IPAddress> ofNodes = [.. real.SelectMany(Addresses.OfNode)];
        Dictionary<int, Node[]> byLink = machine.GroupBy(
            static network => network.Link, static network => network.Network)
            .ToDictionary(static link => link.Key, link => EligibleAt([.. link], real));
        return (from service in services
                from wanted in Reachable(service.Service, machine)
                where !ofNodes.Contains(wanted.Address)
                let able = service.Service.Spec.ExternalTrafficPolicy != "Local" ? byLink[wanted.Link]
                    : [.. byLink[wanted.Link].IntersectBy(NodesOf(service.Slices, wanted.Address.Family), NameOf)]
                from node in able.Where(node => NameOf(node) == own)
                select (Key: wanted, Value: Rank(node, able, $"{wanted.Address}")))
            .DistinctBy(static entry => entry.Key).ToDictionary();
    }

    private static Candidacy Rank(Node own, Node[] able, string address)
    {
        (NodeFitness, ulong) KeyOf(Node node) =>
            (FitnessOf(node), ~Hash64.Compute(Encoding.UTF8.GetBytes($"{address} {NameOf(node)}")));
        (NodeFitness Fitness, ulong) key = KeyOf(own);
        return new Candidacy(able.Count(node => KeyOf(node).CompareTo(key) < 0), key.Fitness);
    }

    private static string NameOf(Node node) => node.Metadata.Name;

    private static NodeFitness FitnessOf(Node node) => !NodeStates.IsReady(node) ? NodeFitness.NotReady
        : node.Spec.Unschedulable ? NodeFitness.Cordoned
        : NodeFitness.Ready;

    private static bool IsEligible(Node node) =>
        node.Metadata.DeletionTimestamp is null
        && node.Metadata.Labels?.ContainsKey(WellKnown.NoBalancersLabel) != true;

    /// <summary>
    /// A node is on a link if it has an address in one of its networks. If no node reports one, as with a second NIC,
    /// all are assumed to be on it.
    /// </summary>
    private static Node[] EligibleAt(IPNetwork[] link, Node[] nodes)
    {
        Node[] known = Array.FindAll(
            nodes,
            node => Addresses.OfNode(node).Any(address => Array.Exists(link, network => network.Contains(address))));
        return [.. (known.Length > 0 ? known : nodes).Where(IsEligible)];
    }

    private static IEnumerable<string> NodesOf(IEnumerable<EndpointSlice> slices, IPFamily family) =>
        from slice in slices
        where slice.AddressType == (family == IPFamily.IPv4 ? "IPv4" : "IPv6")
        from endpoint in slice.Endpoints ?? []
        where endpoint.Conditions.Ready != false
        select endpoint.NodeName ?? "";
}
