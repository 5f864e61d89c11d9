using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>The required terms of upstream's InterPodAffinity: which pods must, or must not, be nearby.</summary>
internal sealed class NeighbourFilter : NodeFilter
{
    /// <summary>Pods that match all terms, by domain of each term.</summary>
    private readonly (Topology Topology, int[] Counts)[] _near;

    private readonly (Topology Topology, int[] Counts)[] _far;

    /// <summary>Pods whose anti-affinity matches the new one.</summary>
    private readonly (Topology Topology, int[] Counts)[] _refused;

    /// <summary>The new pod is the first of its group, and must not wait for itself forever.</summary>
    private readonly bool _isFirst;

    public NeighbourFilter(PodNeeds needs, ClusterState cluster)
    {
        PodCounts counts = cluster.Counts;
        AffinityTerm[] near = needs.Neighbours.Near;
        if (near.Length > 0)
        {
            PodTally friends = counts.Of([.. near.Select(static term => term.Group)]);
            _isFirst = friends.Total == 0 && counts.Has(friends, needs);
            _near = [.. near.Select(term => Sum(friends, term))];
        }
        else
        {
            _near = [];
        }

        _far = [.. needs.Neighbours.Far.Select(term => Sum(counts.Of(term.Group), term))];
        _refused =
        [
            .. counts.Terms.Where(tally => tally.Kind == TermKind.Far && counts.Has(tally.Term.Group, needs))
                .Select(tally => Sum(tally, tally.Term)),
        ];

        (Topology, int[]) Sum(PodTally tally, AffinityTerm term)
        {
            Topology topology = cluster.Divide(term.TopologyKey);
            return (topology, DomainCounts.Sum(tally, topology, cluster.Nodes));
        }
    }

    public override bool Admits(int node) => HasFriends(node) && !HasAny(_far, node) && !HasAny(_refused, node);

    /// <summary>Removing pods cannot satisfy an affinity term.</summary>
    public override bool IsCurable(int node) => HasFriends(node);

    public override IEnumerable<string> Explain(int node) =>
    [
        !HasFriends(node) ? "node(s) didn't match pod affinity rules"
            : HasAny(_far, node) ? "node(s) didn't match pod anti-affinity rules"
            : "node(s) didn't satisfy existing pods anti-affinity rules",
    ];

    private bool HasFriends(int node)
    {
        foreach ((Topology topology, int[] counts) in _near)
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
