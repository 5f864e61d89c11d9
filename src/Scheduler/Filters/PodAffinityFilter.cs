using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>The required terms of upstream's InterPodAffinity: which pods must, or must not, be nearby.</summary>
internal sealed class PodAffinityFilter : NodeFilter
{
    /// <summary>Pods that match all terms, by domain of each term.</summary>
    private readonly (Topology Topology, int[] Counts)[] _affinity;

    private readonly (Topology Topology, int[] Counts)[] _antiAffinity;

    /// <summary>Pods whose anti-affinity matches the new one.</summary>
    private readonly (Topology Topology, int[] Counts)[] _existingAnti;

    /// <summary>The new pod is the first of its group, and must not wait for itself forever.</summary>
    private readonly bool _isFirst;

    public PodAffinityFilter(PodNeeds needs, ClusterState cluster)
    {
        PodCounts counts = cluster.Counts;
        AffinityTerm[] affinity = needs.PodAffinity.Affinity;
        if (affinity.Length > 0)
        {
            PodTally matching = counts.Of([.. affinity.Select(static term => term.Group)]);
            _affinity = [.. affinity.Select(term => Sum(matching, term))];
            // A pod on a node that is gone, or that lacks the labels, is in no domain that this one could join.
            _isFirst = counts.Has(matching, needs)
                && !Array.Exists(_affinity, static term => Array.Exists(term.Counts, static count => count > 0));
        }
        else
        {
            _affinity = [];
        }

        _antiAffinity = [.. needs.PodAffinity.AntiAffinity.Select(term => Sum(counts.Of(term.Group), term))];
        _existingAnti =
        [
            .. counts.Terms.Where(tally => tally.Kind == TermKind.AntiAffinity && counts.Has(tally.Term.Group, needs))
                .Select(tally => Sum(tally, tally.Term)),
        ];

        (Topology, int[]) Sum(PodTally tally, AffinityTerm term)
        {
            Topology topology = cluster.TopologyOf(term.TopologyKey);
            return (topology, DomainCounts.Sum(tally, topology, cluster.Nodes));
        }
    }

    public override bool Admits(int node) =>
        HasMatchingPods(node) && !HasAny(_antiAffinity, node) && !HasAny(_existingAnti, node);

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
        foreach ((Topology topology, int[] counts) in _affinity)
        {
            int domain = topology.DomainOf[node];
            if (domain == Topology.None || (counts[domain] <= 0 && !_isFirst))
            {
                return false;
            }
        }

        return true;
    }

    private static bool HasAny((Topology Topology, int[] Counts)[] rules, int node)
    {
        foreach ((Topology topology, int[] counts) in rules)
        {
            int domain = topology.DomainOf[node];
            if (domain != Topology.None && counts[domain] > 0)
            {
                return true;
            }
        }

        return false;
    }
}
