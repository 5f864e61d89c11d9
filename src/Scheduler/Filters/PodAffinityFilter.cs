using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>The required terms of upstream's InterPodAffinity: which pods must, or must not, be nearby.</summary>
internal sealed class PodAffinityFilter : NodeFilter
{
    /// <summary>Pods that match all terms, by domain of each term.</summary>
    private readonly DomainCounts[] _affinity;

    private readonly DomainCounts[] _antiAffinity;

    /// <summary>Pods whose anti-affinity matches the new one.</summary>
    private readonly DomainCounts[] _existingAnti;

    /// <summary>
    /// For each affinity term, the domains that have matching pods: none, one, or two for more. Empty unless the new
    /// pod matches too. The first of its group must not wait for itself forever.
    /// </summary>
    private readonly int[] _occupied = [];

    public PodAffinityFilter(PodNeeds needs, ClusterState cluster)
    {
        PodCounts counts = cluster.Counts;
        AffinityTerm[] affinity = needs.PodAffinity.Affinity;
        if (affinity.Length > 0)
        {
            PodTally matching = counts.Of([.. affinity.Select(static term => term.Group)]);
            _affinity = [.. affinity.Select(term => Sum(matching, term))];
            // A pod on a node that is gone, or that lacks the labels, is in no domain that this one could join.
            _occupied = counts.Has(matching, needs) ? [.. _affinity.Select(static term => term.CountOccupied(2))] : [];
        }
        else
        {
            _affinity = [];
        }

        _antiAffinity = [.. needs.PodAffinity.AntiAffinity.Select(term => Sum(counts.Of(term.Group), term))];
        _existingAnti =
        [
            .. counts.TermsAbout(needs).Where(static tally => tally.Kind == TermKind.AntiAffinity)
                .Select(tally => Sum(tally, tally.Term)),
        ];

        DomainCounts Sum(PodTally tally, AffinityTerm term) =>
            new(cluster, tally, cluster.TopologyOf(term.TopologyKey));
    }

    public override bool Admits(int node) =>
        HasMatchingPods(node) && !HasAny(_antiAffinity, node) && !HasAny(_existingAnti, node);

    public override NodeSubset? FindNodes(ClusterState cluster) =>
        _occupied.Length > 0 && _occupied.Max() == 0
            ? null
            : NodeSubset.Smallest(_affinity.Select(static term => term.FindNodes()));

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        earlier is PodAffinityFilter other && _occupied.SequenceEqual(other._occupied)
        && Continue(_affinity, other._affinity) && Continue(_antiAffinity, other._antiAffinity)
        && Continue(_existingAnti, other._existingAnti)
            ? []
            : null;

    /// <summary>Removing pods cannot satisfy an affinity term.</summary>
    public override bool IsResolvable(int node) => HasMatchingPods(node);

    public override IEnumerable<string> Explain(int node) =>
    [
        !HasMatchingPods(node) ? "node(s) didn't match pod affinity rules"
            : HasAny(_antiAffinity, node) ? "node(s) didn't match pod anti-affinity rules"
            : "node(s) didn't satisfy existing pods anti-affinity rules",
    ];

    private bool HasMatchingPods(int node)
    {
        foreach (DomainCounts counts in _affinity)
        {
            if (!counts.HasLabel(node) || (counts.Around(node) == 0 && !IsFirst(node)))
            {
                return false;
            }
        }

        return true;
    }

    private bool IsFirst(int node)
    {
        for (int term = 0; term < _occupied.Length; term++)
        {
            if (_occupied[term] != (_affinity[term].IsEmptied(node) ? 1 : 0))
            {
                return false;
            }
        }

        return _occupied.Length > 0;
    }

    private static bool Continue(DomainCounts[] rules, DomainCounts[] earlier) =>
        rules.AreAlike(earlier, static (rule, other) => rule.Continues(other));

    private static bool HasAny(DomainCounts[] rules, int node)
    {
        foreach (DomainCounts counts in rules)
        {
            if (counts.Around(node) > 0)
            {
                return true;
            }
        }

        return false;
    }
}
