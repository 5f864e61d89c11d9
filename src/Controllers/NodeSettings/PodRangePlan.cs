using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Client.Machines;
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
    /// <param name="machines">The records of deleted Nodes; null for none.</param>
    public static Plan Of(
        IPNetwork cluster,
        IReadOnlyList<Node> nodes,
        IPNetwork? secondary = null,
        IReadOnlyList<KnownMachine>? machines = null)
    {
        IPNetwork[] families = secondary is { } second ? [cluster, second] : [cluster];
        Node[] waiting = [.. nodes.Where(NeedsRange).OrderBy(static node => node.Metadata.CreationTimestamp)];
        HashSet<string> served = [.. from node in nodes where node.Spec.PodCIDR.Length > 0 select node.Metadata.Name];
        KnownMachine[] absent = [.. (machines ?? []).Where(machine => !served.Contains(machine.Name))];
        IPNetwork[] used = [.. nodes.SelectMany(static node => Parse(node.Spec.PodCIDRs ?? [node.Spec.PodCIDR]))];
        Dictionary<string, IPNetwork[]> held = absent.Where(static machine => machine.HoldsRanges)
            .ToDictionary(static machine => machine.Name, static machine => Parse(machine.PodRanges));

        // A machine that comes back gets the ranges in which its pods may still have their addresses.
        ILookup<bool, Node> returns = waiting.ToLookup(node => held.GetValueOrDefault(node.Metadata.Name) is { } own
            && own.Length == families.Length && own.Zip(families).All(static pair => Overlap(pair.First, pair.Second))
            && !own.Any(range => used.Any(other => Overlap(range, other))));
        IPNetwork[] taken = [.. used, .. held.Values.SelectMany(static ranges => ranges)];
        IPNetwork[] former = [.. absent.SelectMany(static machine => Parse(machine.PodRanges))];
        Write[] fresh = [.. returns[false].Zip(FreeInAll(families, taken, former), Assign)];
        Node[] unserved = [.. returns[false].Skip(fresh.Length)];
        return new Plan
        {
            Writes =
            [
                .. returns[true].Select(node => Assign(node, held[node.Metadata.Name])),
                .. fresh,
                .. from node in nodes
                   where !NeedsRange(node) && NeedsClusterRanges(node, cluster, secondary)
                   select Annotate(node, TextOf(cluster, secondary)),
            ],
            Size = nodes.Count,
            Events = [.. unserved.TakeLast(EventsMax).Select(node => ReportNoRange(node, held))],
            RequeueAfter = unserved.Length > 0 ? RetryDelays.WithoutEvent : null,
        };
    }

    private static PlannedEvent ReportNoRange(Node node, Dictionary<string, IPNetwork[]> held) => PlannedEvent.Normal(
        node,
        "CIDRNotAvailable",
        $"Node {node.Metadata.Name} status is now: CIDRNotAvailable" + (held.Count == 0
            ? ""
            : $". The machines of {held.Count} deleted nodes still hold ranges, such as "
                + $"{held.Keys.Min(StringComparer.Ordinal)}: `keelson leave NAME` frees one"));

    private static IPNetwork[] Parse(IEnumerable<string> ranges) =>
    [
        .. ranges.Select(static text => IPText.TryParseNetwork(text, out IPNetwork range) ? range : (IPNetwork?)null)
            .OfType<IPNetwork>(),
    ];

    /// <summary>A free range of each family for each node.</summary>
    /// <param name="former">Given out last, because a removed machine's pods may not all be deleted yet.</param>
    private static IEnumerable<IPNetwork[]> FreeInAll(IPNetwork[] families, IPNetwork[] taken, IPNetwork[] former)
    {
        IEnumerable<IPNetwork> FreeIn(IPNetwork family) =>
            Free(family, [.. taken, .. former]).Union(Free(family, taken));

        return families is [var first, var second]
            ? FreeIn(first).Zip(FreeIn(second), static (one, other) => new[] { one, other })
            : FreeIn(families[0]).Select(static range => new[] { range });
    }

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
