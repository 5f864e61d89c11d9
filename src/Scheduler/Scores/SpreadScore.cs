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
    public override int Weight => 2;

    public override void Score(ReadOnlySpan<int> nodes, Span<long> scores)
    {
        SpreadRule[] rules = pod.Needs.PreferredSpread;
        Topology[] topologies = [.. rules.Select(rule => cluster.TopologyOf(rule.TopologyKey))];
        // Only explicit constraints require a node to have every topology label.
        var counted = new SpreadNodes(pod, pod.Needs.HasDefaultSpread ? null : topologies);
        double[] sums = new double[nodes.Length];
        bool[] isIgnored = new bool[nodes.Length];
        for (int index = 0; index < nodes.Length; index++)
        {
            isIgnored[index] = !counted.HasLabels(nodes[index]);
        }

        for (int rule = 0; rule < rules.Length; rule++)
        {
            SpreadRule wanted = rules[rule];
            PodTally pods = cluster.Counts.Of(wanted.Group);
            int[] counts = DomainCounts.Sum(
                pods, topologies[rule], cluster.Nodes, node => counted.Include(wanted, node));
            double weight = Math.Log(CountDomains(topologies[rule], nodes, isIgnored) + 2);
            for (int index = 0; index < nodes.Length; index++)
            {
                int domain = topologies[rule].DomainOf[nodes[index]];
                if (domain != Topology.None && !isIgnored[index])
                {
                    sums[index] += (Math.Max(counts[domain], 0) * weight) + wanted.SkewMax - 1;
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
    private static int CountDomains(Topology topology, ReadOnlySpan<int> nodes, bool[] isIgnored)
    {
        HashSet<int> domains = [];
        int count = 0;
        for (int index = 0; index < nodes.Length; index++)
        {
            if (!isIgnored[index])
            {
                count++;
                domains.Add(topology.DomainOf[nodes[index]]);
            }
        }

        return topology.Key == WellKnown.HostnameLabel ? count : domains.Count;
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
                : ScoreMax * (highest + lowest - scores[index]) / highest;
        }
    }
}
