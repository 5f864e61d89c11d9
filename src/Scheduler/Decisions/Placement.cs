using Keelson.Base.Seams;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Scores;

namespace Keelson.Scheduler.Decisions;

/// <summary>
/// Finds the best node for a pod: the highest sum of weighted scores among the nodes that can run it.
/// </summary>
internal sealed class Placement(ClusterState cluster, IRandom random)
{
    private int[] _candidates = [];
    private long[] _sums = [];
    private long[] _scores = [];

    /// <returns>The node's slot; -1 if no node can run the pod.</returns>
    public int Find(PodProfile pod, NodeFilter[] volumes, out NodeFilter[] filters)
    {
        filters = NodeFilters.For(pod, cluster, volumes);
        int count = Filter(filters);
        return count == 0 ? -1 : count == 1 ? _candidates[0] : Choose(pod, count);
    }

    private int Filter(NodeFilter[] filters)
    {
        NodeTable nodes = cluster.Nodes;
        if (_candidates.Length < nodes.Length)
        {
            int length = nodes.Objects.Length;
            (_candidates, _sums, _scores) = (new int[length], new long[length], new long[length]);
        }

        int count = 0;
        for (int node = 0; node < nodes.Length; node++)
        {
            if (AdmitsAll(filters, node))
            {
                _candidates[count++] = node;
            }
        }

        return count;
    }

    private static bool AdmitsAll(NodeFilter[] filters, int node)
    {
        foreach (NodeFilter filter in filters)
        {
            if (!filter.Admits(node))
            {
                return false;
            }
        }

        return true;
    }

    private int Choose(PodProfile pod, int count)
    {
        ReadOnlySpan<int> nodes = _candidates.AsSpan(0, count);
        Span<long> sums = _sums.AsSpan(0, count);
        Span<long> scores = _scores.AsSpan(0, count);
        sums.Clear();
        foreach (NodeScore score in NodeScores.For(pod, cluster))
        {
            score.Score(nodes, scores);
            for (int index = 0; index < count; index++)
            {
                sums[index] += score.Weight * scores[index];
            }
        }

        return nodes[ChooseHighest(sums)];
    }

    /// <summary>Picks uniformly at random among the highest scores.</summary>
    private int ChooseHighest(ReadOnlySpan<long> sums)
    {
        long highest = long.MinValue;
        int equals = 0;
        foreach (long sum in sums)
        {
            equals = sum > highest ? 1 : sum == highest ? equals + 1 : equals;
            highest = Math.Max(highest, sum);
        }

        // Draw one random number for all ties: a good one costs more than checking a node.
        int left = equals == 1 ? 0 : (int)(random.Next() % (ulong)equals);
        int index = sums.IndexOf(highest);
        for (; left > 0; left--)
        {
            index += 1 + sums[(index + 1)..].IndexOf(highest);
        }

        return index;
    }
}
