using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>The scores that can tell nodes apart for a pod, each with the plugin whose weight it has.</summary>
internal static class NodeScores
{
    /// <param name="cluster">Without the pod.</param>
    /// <param name="devices">Null if the pod needs none.</param>
    public static IEnumerable<(SchedulerPlugins, NodeScore)> For(
        PodProfile pod, ClusterState cluster, DeviceFilter? devices)
    {
        PodNeeds needs = pod.Needs;
        yield return (SchedulerPlugins.NodeResourcesFit, new ResourceScore(needs, cluster.Nodes));
        // Pods without requests would all go to the same node.
        if (!needs.RequestsNothing)
        {
            yield return (SchedulerPlugins.NodeResourcesBalancedAllocation, new BalanceScore(needs, cluster.Nodes));
        }

        NodeResults results = cluster.ResultsOf(needs);
        yield return (
            SchedulerPlugins.TaintToleration,
            new ColumnScore(node => results[node].UntoleratedTaints) { IsReversed = true });
        if (needs.Nodes.Preferred.Length > 0)
        {
            yield return (SchedulerPlugins.NodeAffinity, new ColumnScore(node => results[node].Preference));
        }

        if (new ImageScore(needs, cluster.Nodes) is { IsEmpty: false } images)
        {
            yield return (SchedulerPlugins.ImageLocality, images);
        }

        if (needs.PreferredSpread.Length > 0)
        {
            yield return (SchedulerPlugins.PodTopologySpread, new SpreadScore(pod, cluster));
        }

        if (new PodAffinityScore(needs, cluster) is { IsEmpty: false } affinity)
        {
            yield return (SchedulerPlugins.InterPodAffinity, affinity);
        }

        if (devices?.HasAlternatives == true)
        {
            yield return (SchedulerPlugins.DynamicResources, new ColumnScore(devices.PreferenceFor));
        }
    }
}
