using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>The scores that can tell nodes apart for a pod, with upstream's weights.</summary>
internal static class NodeScores
{
    private const int TaintWeight = 3;
    private const int PreferenceWeight = 2;

    /// <param name="cluster">Without the pod.</param>
    public static IEnumerable<NodeScore> For(PodProfile pod, ClusterState cluster)
    {
        PodNeeds needs = pod.Needs;
        yield return new FreeResourceScore(needs, cluster.Nodes);
        // Pods without requests would all go to the same node.
        if (!needs.RequestsNothing)
        {
            yield return new BalanceScore(needs, cluster.Nodes);
        }

        NodeResults results = cluster.ResultsOf(needs);
        yield return new ColumnScore(node => results[node].UntoleratedTaints, TaintWeight) { IsReversed = true };
        if (needs.Nodes.Preferred.Length > 0)
        {
            yield return new ColumnScore(node => results[node].Preference, PreferenceWeight);
        }

        if (new ImageScore(needs, cluster.Nodes) is { IsEmpty: false } images)
        {
            yield return images;
        }

        if (needs.PreferredSpread.Length > 0)
        {
            yield return new SpreadScore(pod, cluster);
        }

        if (new PodAffinityScore(needs, cluster) is { IsEmpty: false } affinity)
        {
            yield return affinity;
        }
    }
}
