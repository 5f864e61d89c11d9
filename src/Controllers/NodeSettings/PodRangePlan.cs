using System.Net;
using System.Net.Sockets;
using System.Numerics;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeSettings;

/// <summary>
/// Gives each node a range of addresses for its pods, which network plugins read from <c>spec.podCIDR</c>
/// (kubernetes, pkg/controller/nodeipam/ipam/range_allocator.go).
/// </summary>
internal static class PodRangePlan
{
    /// <summary>Simulated nodes choose the addresses of their pods themselves, and may be thousands.</summary>
    private const string SimulatedLabel = "simulated.keelson/node";

    public static bool NeedsRange(Node node) => node.Spec.PodCIDR.Length == 0
        && node.Metadata.DeletionTimestamp is null && node.Metadata.Labels?.ContainsKey(SimulatedLabel) != true;

    /// <param name="cluster">The addresses of all pods.</param>
    /// <param name="secondary">Their addresses in the other family. A node gets both ranges or none.</param>
    public static Plan Of(IPNetwork cluster, IReadOnlyList<Node> nodes, IPNetwork? secondary = null)
    {
        Node[] waiting = [.. nodes.Where(NeedsRange).OrderBy(static node => node.Metadata.CreationTimestamp)];
        IPNetwork[] taken = [.. nodes.SelectMany(RangesOf)];
        IEnumerable<IPNetwork[]> free = secondary is { } second
            ? Free(cluster, taken).Zip(Free(second, taken), static (one, other) => new[] { one, other })
            : Free(cluster, taken).Select(static network => new[] { network });
        Write[] writes = [.. waiting.Zip(free, Assign)];
        return new Plan
        {
            Writes = writes,
            Events =
            [
                .. waiting.Skip(writes.Length).Select(static node => PlannedEvent.Normal(
                    node, "CIDRNotAvailable", $"Node {node.Metadata.Name} status is now: CIDRNotAvailable")),
            ],
            RequeueAfter = writes.Length < waiting.Length ? RetryDelays.WithoutEvent : null,
        };
    }

    private static IEnumerable<IPNetwork> RangesOf(Node node) => (node.Spec.PodCIDRs ?? [node.Spec.PodCIDR])
        .Select(static text => IPText.TryParseNetwork(text, out IPNetwork range) ? range : (IPNetwork?)null)
        .OfType<IPNetwork>();

    private static IEnumerable<IPNetwork> Free(IPNetwork cluster, IPNetwork[] taken) =>
        Split(cluster).Where(range => !Array.Exists(taken, other => Overlap(range, other)));

    private static bool Overlap(IPNetwork one, IPNetwork other) =>
        one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress);

    /// <summary>
    /// Splits the network into upstream's sizes, /24 and /64, and like upstream into at most 65,536 ranges.
    /// </summary>
    private static IEnumerable<IPNetwork> Split(IPNetwork cluster)
    {
        (int bits, int prefix) = cluster.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? (32, 24) : (128, 64);
        prefix = Math.Max(prefix, cluster.PrefixLength);
        var first = new BigInteger(cluster.BaseAddress.GetAddressBytes(), isUnsigned: true, isBigEndian: true);
        for (int index = 0; index < 1 << Math.Min(prefix - cluster.PrefixLength, 16); index++)
        {
            byte[] digits = (first + ((BigInteger)index << (bits - prefix))).ToByteArray(true, isBigEndian: true);
            yield return new IPNetwork(new IPAddress([.. new byte[(bits / 8) - digits.Length], .. digits]), prefix);
        }
    }

    private static Write Assign(Node node, IPNetwork[] ranges) => new Write.Patch(
        node, $$"""{"spec":{"podCIDR":"{{ranges[0]}}","podCIDRs":["{{string.Join("\",\"", ranges)}}"]} }""");
}
