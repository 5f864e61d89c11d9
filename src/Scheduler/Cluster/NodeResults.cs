using System.Runtime.CompilerServices;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// What the labels and taints of each node mean for pods with given tolerations and node affinity. A node is evaluated
/// when it is asked for, and keeps its last result: most pods have the same rules as the pod before them.
/// </summary>
internal sealed class NodeResults(PodNeeds needs, NodeTable nodes)
{
    public PodNeeds Needs => needs;

    public ref readonly NodeResult this[int node]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            ref NodeResult result = ref nodes.Results[node];
            if (result.Owner != this)
            {
                Refresh(node);
            }

            return ref result;
        }
    }

    private void Refresh(int node) => nodes.Results[node] = Evaluate(nodes.Objects[node]);

    private NodeResult Evaluate(Node? node)
    {
        if (node is null)
        {
            return new NodeResult(this, NodeExclusion.Missing, 0, 0);
        }

        bool isCordoned = node.Spec.Unschedulable && !needs.Tolerations.AdmitsCordoned
            && needs.Rules.Filters(SchedulerPlugins.NodeUnschedulable);
        bool isTainted =
            needs.Tolerations.FindUntolerated(node) is not null && needs.Rules.Filters(
                SchedulerPlugins.TaintToleration);
        NodeExclusion exclusions = isCordoned ? NodeExclusion.Cordoned : NodeExclusion.None;
        exclusions |= isTainted ? NodeExclusion.Taint : NodeExclusion.None;
        exclusions |= needs.Nodes.IsAllowed(node) ? NodeExclusion.None : NodeExclusion.Profile;
        exclusions |= needs.Nodes.Admits(node) ? NodeExclusion.None : NodeExclusion.Selector;
        bool lacksFeature =
            needs.RestartsAll && node.Status.DeclaredFeatures?.Contains(ContainerRestarts.RestartAllFeature) != true;
        exclusions |= lacksFeature ? NodeExclusion.Feature : NodeExclusion.None;
        return new NodeResult(this, exclusions, needs.Nodes.Weigh(node), needs.Tolerations.CountUntolerated(node));
    }
}
