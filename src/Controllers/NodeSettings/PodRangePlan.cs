using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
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

    /// <summary>For the newest nodes. Thousands may wait if the cluster's range is too small.</summary>
    private const int EventsMax = 100;

    public static bool NeedsRange(Node node) => node.Spec.PodCIDR.Length == 0
        && node.Metadata.DeletionTimestamp is null && node.Metadata.Labels?.ContainsKey(SimulatedLabel) != true;

    /// <summary>
    /// A node with WireGuard is told the cluster's ranges, so that it sends nothing in the clear to a node that it does
    /// not know yet, or no longer.
    /// </summary>
    public static bool NeedsClusterRanges(Node node, IPNetwork cluster, IPNetwork? secondary) =>
        node.Metadata.Annotations is { } annotations && annotations.ContainsKey(WellKnown.WireGuardKeysAnnotation)
        && annotations.GetValueOrDefault(WellKnown.ClusterRangesAnnotation) != TextOf(cluster, secondary);

    /// <param name="cluster">The addresses of all pods.</param>
    /// <param name="secondary">The pods' addresses in the other family. A node gets both ranges or none.</param>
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
            Writes =
            [
                .. writes,
                .. from node in nodes
                   where !NeedsRange(node) && NeedsClusterRanges(node, cluster, secondary)
                   select Annotate(node, TextOf(cluster, secondary)),
            ],
            Size = nodes.Count,
            Events =
            [
                .. waiting.Skip(writes.Length).TakeLast(EventsMax).Select(static node => PlannedEvent.Normal(
                    node, "CIDRNotAvailable", $"Node {node.Metadata.Name} status is now: CIDRNotAvailable")),
            ],
            RequeueAfter = writes.Length < waiting.Length ? RetryDelays.WithoutEvent : null,
        };
    }

    private static IEnumerable<IPNetwork> RangesOf(Node node) => (node.Spec.PodCIDRs ?? [node.Spec.PodCIDR])
        .Select(static text => IPText.TryParseNetwork(text, out IPNetwork range) ? range : (IPNetwork?)null)
        .OfType<IPNetwork>();

    private static bool Overlap(IPNetwork one, IPNetwork other) =>
        one.BaseAddress.AddressFamily == other.BaseAddress.AddressFamily
        && (one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress));

    /// <summary>
    /// Splits the network into upstream's sizes, /24 and /64, and like upstream into at most 65,536 ranges.
    /// </summary>
    private static IEnumerable<IPNetwork> Free(IPNetwork cluster, IPNetwork[] taken)
    {
        (int bits, int prefix) = cluster.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? (32, 24) : (128, 64);
        prefix = Math.Max(prefix, cluster.PrefixLength);
        bool[] isTaken = new bool[1 << Math.Min(prefix - cluster.PrefixLength, 16)];
        UInt128 first = NumberOf(cluster.BaseAddress);
        foreach (IPNetwork range in taken.Where(range => Overlap(range, cluster)))
        {
            UInt128 offset = (UInt128.Max(NumberOf(range.BaseAddress), first) - first) >> (128 - prefix);
            Span<bool> rest = isTaken.AsSpan((int)UInt128.Min(offset, (uint)isTaken.Length));
            rest[..Math.Min(rest.Length, 1 << Math.Clamp(prefix - range.PrefixLength, 0, 16))].Fill(true);
        }

        return Enumerable.Range(0, isTaken.Length).Where(index => !isTaken[index])
            .Select(index => new IPNetwork(AddressOf(first + ((UInt128)index << (128 - prefix)), bits), prefix));
    }

    /// <summary>An IPv4 address fills the highest bits.</summary>
    private static UInt128 NumberOf(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        bytes.Clear();
        address.TryWriteBytes(bytes, out _);
        return BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }

    private static IPAddress AddressOf(UInt128 number, int bits)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, number);
        return new IPAddress(bytes[..(bits / 8)]);
    }

    private static string TextOf(IPNetwork cluster, IPNetwork? secondary) => $"{cluster},{secondary}".TrimEnd(',');

    private static Write.Patch Annotate(Node node, string ranges) => new(
        node, $$"""{"metadata":{"annotations":{"{{WellKnown.ClusterRangesAnnotation}}":"{{ranges}}"} } }""");

    private static Write Assign(Node node, IPNetwork[] ranges) => new Write.Patch(
        node, $$"""{"spec":{"podCIDR":"{{ranges[0]}}","podCIDRs":["{{string.Join("\",\"", ranges)}}"]} }""");
}
