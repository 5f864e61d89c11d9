using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// How many nodes of a zone are ready. If many are not at once, the network is more likely at fault than the nodes
/// (kubernetes, pkg/controller/nodelifecycle/node_lifecycle_controller.go: ComputeZoneState, setLimiterInZone).
/// </summary>
/// <param name="Ready">Nodes that are.</param>
/// <param name="NotReady">Nodes that are not, or whose state is unknown.</param>
internal readonly record struct ZoneHealth(int Ready, int NotReady)
{
    private const string ExcludingLabel = "node.kubernetes.io/exclude-disruption";

    /// <summary>The older names of the labels come first, as upstream's do.</summary>
    private static readonly string[] ZoneLabels =
        [WellKnown.BetaZoneLabel, WellKnown.ZoneLabel];

    private static readonly string[] RegionLabels =
        [WellKnown.BetaRegionLabel, WellKnown.RegionLabel];

    /// <summary>
    /// By zone. A label can exclude a node from the count. Autonomous nodes that are away say nothing about the others.
    /// </summary>
    public static Dictionary<(string Region, string Zone), ZoneHealth> Of(IEnumerable<Node> nodes) => nodes
        .Where(static node => node.Metadata.Labels?.ContainsKey(ExcludingLabel) != true)
        .Where(static node => !(NodeTaints.KeepsItsPods(node) && NodeTaints.IsDown(node)))
        .GroupBy(ZoneOf)
        .ToDictionary(static zone => zone.Key, static zone =>
        {
            int ready = zone.Count(NodeStates.IsReady);
            return new ZoneHealth(ready, zone.Count() - ready);
        });

    /// <summary>Two regions may have zones of the same name.</summary>
    public static (string Region, string Zone) ZoneOf(Node node) =>
        (Find(node, RegionLabels), Find(node, ZoneLabels));

    /// <summary>The eviction rate in nodes per second, provided that some zone has a ready node.</summary>
    public double EvictionRate(EvictionLimits limits)
    {
        int count = Ready + NotReady;
        bool isPartial = Ready > 0 && NotReady > 2 && NotReady >= limits.UnhealthyZoneThreshold * count;
        return !isPartial ? limits.NodeEvictionRate
            : count > limits.LargeClusterSizeThreshold ? limits.SecondaryNodeEvictionRate
            : 0;
    }

    private static string Find(Node node, string[] labels) =>
        labels.Select(label => node.Metadata.Labels?.GetValueOrDefault(label)).FirstOrDefault(static value =>
            value is not null) ?? "";
}
