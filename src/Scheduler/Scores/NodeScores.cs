using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>The scores that can tell nodes apart for a pod, with upstream's weights.</summary>
internal static class NodeScores
{
    private const int TaintWeight = 3;
    private const int PreferenceWeight = 2;

    /// <param name="pod">Its per-node results are up to date.</param>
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

        yield return new ColumnScore(pod.Results.UntoleratedTaints, TaintWeight) { IsReversed = true };
        yield return new ColumnScore(pod.Results.Preferences, PreferenceWeight);
        if (pod.Results.HasImages)
        {
            yield return new ColumnScore(pod.Results.Images, weight: 1) { IsFinal = true };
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
