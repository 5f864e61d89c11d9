using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>Which nodes count when pods are spread.</summary>
/// <param name="results">For the pod to place.</param>
/// <param name="topologies">Of all its rules; null if nodes need not have every label.</param>
internal sealed class SpreadNodes(NodeResults results, Topology[]? topologies)
{
    public bool Include(SpreadRule rule, int node)
    {
        NodeExclusion exclusions = results[node].Exclusions;
        return !exclusions.HasFlag(NodeExclusion.Missing)
            && !(rule.HonorsAffinity && exclusions.HasFlag(NodeExclusion.Selector))
            && !(rule.HonorsTaints && exclusions.HasFlag(NodeExclusion.Taint))
            && HasLabels(node);
    }

    public bool HasLabels(int node)
    {
        foreach (Topology topology in topologies ?? [])
        {
            if (topology.DomainOf[node] == Topology.None)
            {
                return false;
            }
        }

        return true;
    }
}
