using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's NodeUnschedulable, TaintToleration, NodeAffinity and NodeDeclaredFeatures.</summary>
internal sealed class ExclusionFilter(NodeResults results) : NodeFilter
{
    public const string NotNamed = "node(s) didn't satisfy plugin(s) [NodeAffinity]";

    public override bool IsLocal => true;

    public override bool Admits(int node) => results[node].Exclusions == NodeExclusion.None;

    public override NodeSubset? FindNodes(ClusterState cluster) => NodeSubset.Smallest(
        cluster.MayMatch(results.Needs.Nodes.Labels), cluster.MayMatch(results.Needs.Nodes.Required));

    public override bool IsResolvable(int node) => false;

    /// <summary>Only the first exclusion is reported.</summary>
    public override IEnumerable<string> Explain(int node) =>
    [
        results[node].Exclusions.HasFlag(NodeExclusion.Cordoned) ? "node(s) were unschedulable"
            // Do not name the taint: a user who may read the pod may not be allowed to read nodes.
            : results[node].Exclusions.HasFlag(NodeExclusion.Taint) ? "node(s) had untolerated taint(s)"
            : results[node].Exclusions.HasFlag(NodeExclusion.Profile)
                ? "node(s) didn't match scheduler-enforced node affinity"
            : results[node].Exclusions == NodeExclusion.Feature ? "node(s) didn't match Pod's required features"
            : "node(s) didn't match Pod's node affinity/selector",
    ];
}
