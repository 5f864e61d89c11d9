using Keelson.Objects.Selection;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>
/// Upstream's VolumeRestrictions, VolumeBinding and VolumeZone: the pod's claims must be usable on the node.
/// </summary>
internal sealed class VolumeFilter : NodeFilter
{
    private const string ZoneSeparator = "__";

    private static readonly (string Name, string Newer)[] ZoneLabels =
    [
        ("topology.kubernetes.io/zone", "topology.kubernetes.io/zone"),
        ("topology.kubernetes.io/region", "topology.kubernetes.io/region"),
        ("failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"),
        ("failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"),
    ];

    private readonly PodClaims _claims;
    private readonly ClusterState _cluster;
    private readonly NodeTerm[][] _affinities;

    /// <summary>The uids of other pods that have a claim which only one pod may use.</summary>
    private readonly string[] _rivals;

    public VolumeFilter(Pod pod, PodClaims claims, ClusterState cluster)
    {
        (_claims, _cluster) = (claims, cluster);
        _affinities =
        [
            .. claims.Volumes.Select(static volume => volume.Spec.NodeAffinity?.Required?.NodeSelectorTerms)
                .OfType<List<NodeSelectorTerm>>()
                .Select(static terms => terms.Select(static term => new NodeTerm(term)).ToArray()),
        ];
        _rivals = claims.Exclusive.Count == 0 ? [] :
        [
            .. cluster.Pods.Where(other => other.Pod.Metadata.Namespace == pod.Metadata.Namespace
                    && PodClaims.NamesOf(other.Pod).Any(claims.Exclusive.Contains))
                .Select(static other => other.Uid),
        ];
    }

    public override bool Admits(int node) => !HasRival && IsCurable(node);

    public override bool IsCurable(int node) => _cluster.Nodes.Objects[node] is { } found && FaultOf(found) is null;

    public override IEnumerable<string> Explain(int node) =>
    [
        HasRival
            ? "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by "
                + "another pod"
            : FaultOf(_cluster.Nodes.Objects[node]!)!,
    ];

    /// <summary>Asked anew each time, because preemption takes pods away to see what would help.</summary>
    private bool HasRival => Array.Exists(_rivals, uid => _cluster.FindPod(uid) is not null);

    /// <summary>A node that names no zone or region is in a cluster that has only one.</summary>
    private static bool IsInZone(PersistentVolume volume, Dictionary<string, string> node) =>
        !Array.Exists(ZoneLabels, label => node.ContainsKey(label.Name))
        || Array.TrueForAll(ZoneLabels, label => volume.Metadata.Labels?.GetValueOrDefault(label.Name) is not { } zones
            || zones.Split(ZoneSeparator)
                .Contains(node.GetValueOrDefault(label.Name) ?? node.GetValueOrDefault(label.Newer)));

    private string? FaultOf(Node node) =>
        !Array.TrueForAll(_affinities, terms => Array.Exists(terms, term => term.Matches(node)))
            ? "node(s) didn't match PersistentVolume's node affinity"
        : _claims.AwaitsConsumer ? "node(s) didn't find available persistent volumes to bind"
        : !_claims.Volumes.TrueForAll(volume => IsInZone(volume, node.Metadata.Labels ?? []))
            ? "node(s) had no available volume zone"
        : null;
}
