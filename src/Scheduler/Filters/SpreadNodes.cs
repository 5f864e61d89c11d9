using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>Which nodes count when pods are spread.</summary>
/// <param name="pod">The pod to place.</param>
/// <param name="topologies">Of all its rules; null if nodes need not have every label.</param>
internal sealed class SpreadNodes(PodProfile pod, Topology[]? topologies)
{
    public bool Include(SpreadRule rule, int node)
    {
        NodeExclusion exclusions = pod.Results.Exclusions[node];
        return !exclusions.HasFlag(NodeExclusion.Missing)
            && !(rule.HonorsAffinity && exclusions.HasFlag(NodeExclusion.Selector))
            && !(rule.HonorsTaints && exclusions.HasFlag(NodeExclusion.Taint))
            && HasLabels(node);
    }

    public bool HasLabels(int node) =>
        topologies is null || Array.TrueForAll(topologies, topology => topology.DomainOf[node] != Topology.None);
}
