using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>
/// The soft constraints of upstream's PodTopologySpread: fewer pods of the group in the node's domains are better.
/// Domains of which there are many count more, because each holds fewer pods.
/// </summary>
internal sealed class SpreadScore(PodProfile pod, ClusterState cluster) : NodeScore
{
    private const int StackMax = 512;

    public override void Score(ReadOnlySpan<int> nodes, Span<long> scores)
    {
        SpreadRule[] rules = pod.Needs.PreferredSpread;
        Topology[] topologies = [.. rules.Select(rule => cluster.TopologyOf(rule.TopologyKey))];
        // Only explicit constraints require a node to have every topology label.
        Topology[] required = pod.Needs.HasDefaultSpread ? [] : topologies;
        Span<double> sums = nodes.Length <= StackMax ? stackalloc double[StackMax] : new double[nodes.Length];
        Span<bool> isIgnored = nodes.Length <= StackMax ? stackalloc bool[StackMax] : new bool[nodes.Length];
        sums.Clear();
        for (int index = 0; index < nodes.Length; index++)
        {
            isIgnored[index] = !SpreadNodes.HasLabels(required, nodes[index]);
        }

        for (int rule = 0; rule < rules.Length; rule++)
        {
            SpreadRule wanted = rules[rule];
            var counted = new SpreadNodes(wanted, cluster.ResultsOf(pod.Needs), required);
            var counts = new DomainCounts(cluster, cluster.Counts.Of(wanted.Group), topologies[rule], counted);
            double weight = Math.Log(CountDomains(topologies[rule], nodes, isIgnored) + 2);
            for (int index = 0; index < nodes.Length; index++)
            {
                if (counts.HasLabel(nodes[index]) && !isIgnored[index])
                {
                    sums[index] += (counts.Around(nodes[index]) * weight) + wanted.SkewMax - 1;
                }
            }
        }

        for (int index = 0; index < nodes.Length; index++)
        {
            scores[index] = isIgnored[index] ? -1 : (long)Math.Round(sums[index], MidpointRounding.AwayFromZero);
        }

        Invert(scores);
    }

    /// <summary>
    /// The number of domains among the candidates; nodes without the label count as a further domain.
    /// </summary>
    private static int CountDomains(Topology topology, ReadOnlySpan<int> nodes, ReadOnlySpan<bool> isIgnored)
    {
        if (topology.Key == WellKnown.HostnameLabel)
        {
            return isIgnored[..nodes.Length].Count(false);
        }

        HashSet<int> domains = [];
        for (int index = 0; index < nodes.Length; index++)
        {
            if (!isIgnored[index])
            {
                domains.Add(topology.DomainOf[nodes[index]]);
            }
        }

        return domains.Count;
    }

    /// <summary>
    /// The nodes with the fewest pods get the highest score. Negative scores are of nodes that were left out.
    /// </summary>
    private static void Invert(Span<long> scores)
    {
        long lowest = long.MaxValue;
        long highest = 0;
        foreach (long score in scores)
        {
            if (score >= 0)
            {
                (lowest, highest) = (Math.Min(lowest, score), Math.Max(highest, score));
            }
        }

        for (int index = 0; index < scores.Length; index++)
        {
            scores[index] = scores[index] < 0 ? 0
                : highest == 0 ? ScoreMax
                : Divide(ScoreMax * (highest + lowest - scores[index]), highest);
        }
    }
}
