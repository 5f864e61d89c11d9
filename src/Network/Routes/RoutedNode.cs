using Keelson.Base.Codec;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Routes;

/// <summary>What routes need to know of a node.</summary>
/// <param name="Ranges">The addresses of its pods, at most one range of each family.</param>
/// <param name="Addresses">Where other nodes reach it, at most one address of each family.</param>
internal sealed record RoutedNode(string Name, IReadOnlyList<IPNetwork> Ranges, IReadOnlyList<IPAddress> Addresses)
{
    private const string SimulatedLabel = "simulated.keelson/node";

    /// <summary>It takes packets only through WireGuard.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>The ranges of all nodes, present and future, if the controllers have told it.</summary>
    public string ClusterRanges { get; init; } = "";

    /// <summary>
    /// The hardware address of its tunnels, in hexadecimal digits. Every node can compute it, so none has to announce
    /// it.
    /// </summary>
    public string TunnelMac => Ranges[0].BaseAddress.GetAddressBytes() is var bytes && bytes.Length == 4
        ? "026B" + Convert.ToHexString(bytes)
        : "06" + Hash64.Compute(bytes).ToString("X16", CultureInfo.InvariantCulture)[..10];

    public static bool IsSimulated(Node node) => node.Metadata.Labels?.ContainsKey(SimulatedLabel) == true;

    /// <summary>Null for a node without pods that packets could reach.</summary>
    public static RoutedNode? Of(Node node)
    {
        if (IsSimulated(node))
        {
            return null;
        }

        IPNetwork[] ranges =
        [
            .. Network.Addresses.ParseNetworks(node.Spec.PodCIDRs is [_, ..] all ? all : [node.Spec.PodCIDR])
                .DistinctBy(static range => range.BaseAddress.Family),
        ];
        IEnumerable<IPAddress> addresses = AddressesOf(node, "InternalIP").Concat(AddressesOf(node, "ExternalIP"))
            .Where(static address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal)
            .DistinctBy(static address => address.Family);
        return ranges.Length == 0 ? null : new RoutedNode(node.Metadata.Name, ranges, [.. addresses])
        {
            IsEncrypted = node.Metadata.Annotations?.ContainsKey(WellKnown.WireGuardKeysAnnotation) == true,
            ClusterRanges = node.Metadata.Annotations?.GetValueOrDefault(WellKnown.ClusterRangesAnnotation) ?? "",
        };
    }

    /// <summary>False for a heartbeat, and for all else that changes no route.</summary>
    public static bool Differ(Node before, Node after) => (Of(before), Of(after)) switch
    {
        (null, null) => false,
        ({ } one, { } other) => before.Metadata.Uid != after.Metadata.Uid || one.IsEncrypted != other.IsEncrypted
            || one.ClusterRanges != other.ClusterRanges
            || !one.Ranges.SequenceEqual(other.Ranges) || !one.Addresses.SequenceEqual(other.Addresses),
        _ => true,
    };

    public IPAddress? AddressOf(IPFamily family) => Addresses.FirstOrDefault(address => address.Family == family);

    public static IEnumerable<IPAddress> AddressesOf(Node node, string type) => Network.Addresses.ParseAll(
        node.Status.Addresses?.Where(address => address.Type == type).Select(static address => address.Address));
}
