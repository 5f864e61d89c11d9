using System.Numerics;
using Keelson.Base.Seams;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;
using Keelson.Scheduler.Scores;

namespace Keelson.Scheduler.Decisions;

/// <summary>
/// Finds the best node for a pod: the highest sum of weighted scores among the nodes that can run it.
/// </summary>
internal sealed class Placement(ClusterState cluster, IRandom random)
{
    /// <summary>
    /// The search ends at this many feasible nodes, as upstream's does in a cluster of 5,000 (scheduler,
    /// schedule_one.go: numFeasibleNodesToFind).
    /// </summary>
    public const int CandidatesMax = 500;

    /// <summary>The golden ratio: however many such steps are taken, they cover the slots evenly.</summary>
    private const double StrideShare = 0.6180339887;

    private readonly RecentList<NodesWithRoom> _scarce = new();

    /// <summary>Each search goes on where the last one ended, so that all nodes get their turn.</summary>
    private int _next;

    private int[] _candidates = [];
    private long[] _sums = [];
    private long[] _scores = [];

    /// <returns>The node's slot; -1 if no node can run the pod.</returns>
    public int Find(PodProfile pod, NodeFilter[] volumes, out NodeFilter[] filters)
    {
        filters = NodeFilters.For(pod, cluster, volumes);
        int count = Filter(pod.Needs, filters);
        return count == 0 ? -1 : count == 1 ? _candidates[0] : Choose(pod, count);
    }

    private int Filter(PodNeeds needs, NodeFilter[] filters)
    {
        NodeTable nodes = cluster.Nodes;
        if (_candidates.Length < nodes.Length)
        {
            int length = nodes.Objects.Length;
            (_candidates, _sums, _scores) = (new int[length], new long[length], new long[length]);
        }

        if (needs.Nodes.Names is { } names)
        {
            int[] named = [.. names.Select(nodes.FindSlot).OfType<int>().Where(node => filters.Admit(node))];
            named.CopyTo(_candidates, 0);
            return named.Length;
        }

        // A sample would often miss the few nodes that a pod prefers.
        return Search(needs, filters, needs.HasPreferredAffinity ? nodes.Length : CandidatesMax);
    }

    private int Search(PodNeeds needs, NodeFilter[] filters, int limit)
    {
        IReadOnlyList<int>? withRoom = _scarce.Find(known => known.Needs.NeedsSameRoom(needs))?.Read(filters);
        int length = withRoom?.Count ?? cluster.Nodes.Length;
        int stride = length > limit ? StrideOf(length) : 1;
        (int count, int tried, int next) = (0, 0, _next % Math.Max(1, length));
        for (; tried < length && count < limit; tried++)
        {
            int node = withRoom?[next] ?? next;
            if (filters.Admit(node))
            {
                _candidates[count++] = node;
            }

            next += next + stride < length ? stride : stride - length;
        }

        _next = tried < length ? next : _next;
        if (withRoom is null && 2 * count < tried)
        {
            _scarce.Add(new NodesWithRoom(needs, cluster.Nodes));
        }

        return count;
    }

    /// <summary>A step that reaches every slot once. Adjacent slots are often all in one zone.</summary>
    private static int StrideOf(int length)
    {
        int stride = (int)(length * StrideShare);
        while (!BigInteger.GreatestCommonDivisor(stride, length).IsOne)
        {
            stride++;
        }

        return stride;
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
