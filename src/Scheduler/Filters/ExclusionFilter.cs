using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's NodeUnschedulable, TaintToleration and NodeAffinity.</summary>
internal sealed class ExclusionFilter(PodProfile pod, NodeTable nodes) : NodeFilter
{
    private readonly NodeExclusion[] _exclusions = pod.Results.Exclusions;

    public override bool Admits(int node) => _exclusions[node] == NodeExclusion.None;

    public override bool IsResolvable(int node) => false;

    /// <summary>Only the first exclusion is reported.</summary>
    public override IEnumerable<string> Explain(int node) =>
    [
        pod.Needs.Nodes.Names?.Contains(nodes.Names[node]) == false ? "node(s) didn't satisfy plugin(s) [NodeAffinity]"
            : _exclusions[node].HasFlag(NodeExclusion.Cordoned) ? "node(s) were unschedulable"
            // Do not name the taint: a user who may read the pod may not be allowed to read nodes.
            : _exclusions[node].HasFlag(NodeExclusion.Taint) ? "node(s) had untolerated taint(s)"
            : "node(s) didn't match Pod's node affinity/selector",
    ];
}
