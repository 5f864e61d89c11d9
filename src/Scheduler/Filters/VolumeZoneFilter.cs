using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's VolumeZone: a volume with zone or region labels can be used only there.</summary>
internal sealed class VolumeZoneFilter(PodClaims claims, NodeTable nodes) : NodeFilter
{
    private const string Separator = "__";

    private static readonly (string Name, string Newer)[] Labels =
    [
        (WellKnown.ZoneLabel, WellKnown.ZoneLabel),
        (WellKnown.RegionLabel, WellKnown.RegionLabel),
        (WellKnown.BetaZoneLabel, WellKnown.ZoneLabel),
        (WellKnown.BetaRegionLabel, WellKnown.RegionLabel),
    ];

    private readonly (string Name, string Newer, string[] Values)[] _topologies =
    [
        .. from volume in claims.Volumes
           from label in Labels
           let values = (volume.Metadata.Labels?.GetValueOrDefault(label.Name) ?? "").Split(Separator)
           where !values.Contains("")
           select (label.Name, label.Newer, values),
    ];

    public override bool Admits(int node) => _topologies.Length == 0 || Has(nodes.Objects[node]?.Metadata.Labels ?? []);

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        earlier is VolumeZoneFilter other && _topologies.AreAlike(
            other._topologies,
            static (one, before) => one.Name == before.Name && one.Values.SequenceEqual(before.Values))
            ? []
            : null;

    public override bool IsResolvable(int node) => false;

    public override IEnumerable<string> Explain(int node) => ["node(s) had no available volume zone"];

    /// <summary>A node that names no zone or region is in a cluster that has only one.</summary>
    private bool Has(Dictionary<string, string> node) =>
        !Array.Exists(Labels, label => node.ContainsKey(label.Name))
        || Array.TrueForAll(
            _topologies,
            topology => topology.Values.Contains(
                node.GetValueOrDefault(topology.Name) ?? node.GetValueOrDefault(topology.Newer)));
}
