using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>The rules that concern a pod, in upstream's order.</summary>
internal static class NodeFilters
{
    public static NodeFilter[] For(PodProfile pod, ClusterState cluster, VolumeFilter? volumes = null)
    {
        PodNeeds needs = pod.Needs;
        pod.Answers.Refresh(cluster.Nodes);
        List<NodeFilter> filters = [new ObstacleFilter(pod, cluster.Nodes)];
        if (needs.Ports.Length > 0)
        {
            filters.Add(new PortFilter(needs, cluster.Nodes));
        }

        filters.Add(new ResourceFilter(needs, cluster.Nodes));
        if (volumes is not null)
        {
            filters.Add(volumes);
        }

        if (needs.RequiredSpread.Length > 0)
        {
            filters.Add(new SpreadFilter(pod, cluster));
        }

        if (needs.Neighbours.Near.Length + needs.Neighbours.Far.Length > 0
            || cluster.Counts.Terms.Any(static term => term.Kind == TermKind.Far))
        {
            filters.Add(new NeighbourFilter(needs, cluster));
        }

        return [.. filters];
    }
}
