using Keelson.Base.Seams;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Configuration;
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

    /// <summary>However small the configured percentage is.</summary>
    private const int CandidatesMin = 100;

    private readonly NodeSearch _search = new(cluster.Nodes);
    private readonly WorkloadCache<NodesWithRoom> _scarce = new();
    private long[] _sums = [];
    private long[] _scores = [];

    /// <returns>The node's slot; -1 if no node can run the pod.</returns>
    public int Find(PodProfile pod, NodeFilter[] own, out NodeFilter[] filters)
    {
        filters = NodeFilters.For(pod, cluster, own);
        Search(pod.Needs, filters);
        ReadOnlySpan<int> found = _search.Found;
        return found.IsEmpty ? -1 : found.Length == 1 ? found[0] : Choose(pod, found, own);
    }

    /// <summary>The nodes that <see cref="Find"/> would choose among.</summary>
    public int[] FindAll(PodProfile pod, NodeFilter[] own)
    {
        Search(pod.Needs, NodeFilters.For(pod, cluster, own));
        return _search.Found.ToArray();
    }

    private void Search(PodNeeds needs, NodeFilter[] filters)
    {
        NodeSubset? possible = NodeSubset.Smallest(filters.Select(filter => filter.FindNodes(cluster)));
        bool areMany = possible is not { Count: <= CandidatesMax };
        NodeFilter[] local = NodeFilters.LocalOf(filters);
        NodeFilter[] repeatable = areMany ? NodeFilters.RepeatableOf(filters, cluster) : local;
        NodeSubset? withRoom = areMany ? Recall(needs, local) : null;
        NodeSubset? fitting = repeatable.Length > local.Length ? Recall(needs, repeatable) : null;
        int percentage = needs.Rules.PercentageOfNodesToScore;
        _search.Begin(
            filters, percentage == 0 ? CandidatesMax : Math.Max(CandidatesMin, cluster.Nodes.Count * percentage / 100));
        bool isComplete = _search.Add(NodeSubset.Smallest(possible, withRoom, fitting));
        bool areScarce = areMany && 2 * _search.Found.Length < _search.Tried;
        if (areScarce && withRoom is null)
        {
            _scarce.Add(new NodesWithRoom(needs, local, cluster));
        }

        // Only after a complete search: while many nodes fit, each pod changes its zone's count, and misses this cache.
        if (areScarce && isComplete && fitting is null && repeatable.Length > local.Length)
        {
            _scarce.Add(new NodesWithRoom(needs, repeatable, cluster));
        }

        // A sample would often miss the few nodes that a pod prefers.
        foreach (NodeSubset preferred in isComplete ? [] : FindPreferred(needs))
        {
            _search.Add(preferred);
        }
    }

    private NodeSubset? Recall(PodNeeds needs, NodeFilter[] filters) =>
        _scarce.Find(known => known.Serves(needs, filters))?.Read(filters);

    private IEnumerable<NodeSubset> FindPreferred(PodNeeds needs) =>
        needs.Nodes.Preferred.Select(term => cluster.MayMatch(term.Preference)).OfType<NodeSubset>().Concat(
            from term in needs.PodAffinity.Preferred
            where term.Weight > 0
            let pods = cluster.Counts.Of(term.Group)
            select new DomainCounts(cluster, pods, cluster.TopologyOf(term.TopologyKey)).FindNodes());

    private int Choose(PodProfile pod, ReadOnlySpan<int> nodes, NodeFilter[] own)
    {
        int count = nodes.Length;
        if (_sums.Length < count)
        {
            (_sums, _scores) = (new long[2 * count], new long[2 * count]);
        }

        Span<long> sums = _sums.AsSpan(0, count);
        Span<long> scores = _scores.AsSpan(0, count);
        ExtenderFilter? extenders = own.OfType<ExtenderFilter>().FirstOrDefault();
        for (int index = 0; index < count; index++)
        {
            sums[index] = extenders?.ScoreOf(nodes[index]) ?? 0;
        }

        foreach ((SchedulerPlugins plugin, NodeScore score) in
            NodeScores.For(pod, cluster, own.OfType<DeviceFilter>().FirstOrDefault()))
        {
            if (!pod.Needs.Rules.Weights.TryGetValue(plugin, out int weight))
            {
                continue;
            }

            score.Score(nodes, scores);
            for (int index = 0; index < count; index++)
            {
                sums[index] += weight * scores[index];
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
            if (sum > highest)
            {
                equals = 1;
            }
            else if (sum == highest)
            {
                equals = equals + 1;
            }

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
