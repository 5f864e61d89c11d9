using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's NodeUnschedulable, TaintToleration and NodeAffinity.</summary>
internal sealed class ObstacleFilter(PodProfile pod, NodeTable nodes) : NodeFilter
{
    private readonly NodeObstacle[] _obstacles = pod.Answers.Obstacles;

    public override bool Admits(int node) => _obstacles[node] == NodeObstacle.None;

    public override bool IsCurable(int node) => false;

    /// <summary>The first obstacle counts.</summary>
    public override IEnumerable<string> Explain(int node) =>
    [
        pod.Needs.Nodes.Names?.Contains(nodes.Names[node]) == false ? "node(s) didn't satisfy plugin(s) [NodeAffinity]"
            : _obstacles[node].HasFlag(NodeObstacle.Cordoned) ? "node(s) were unschedulable"
            // Do not name the taint: a user who may read the pod may not be allowed to read nodes.
            : _obstacles[node].HasFlag(NodeObstacle.Taint) ? "node(s) had untolerated taint(s)"
            : "node(s) didn't match Pod's node affinity/selector",
    ];
}
