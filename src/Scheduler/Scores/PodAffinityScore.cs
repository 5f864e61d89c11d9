using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>
/// The preferred terms of upstream's InterPodAffinity: the weights of the pod's terms for each pod nearby that matches,
/// and of the terms of pods nearby that the pod matches.
/// </summary>
internal sealed class PodAffinityScore : NodeScore
{
    private readonly List<(DomainCounts Counts, int Weight)> _terms = [];

    public PodAffinityScore(PodNeeds needs, ClusterState cluster)
    {
        PodCounts counts = cluster.Counts;
        foreach (AffinityTerm term in needs.PodAffinity.Preferred)
        {
            Add(counts.Of(term.Group), term, term.Weight);
        }

        bool ignoresOthers = needs.Rules.IgnoresTermsOfExistingPods && needs.PodAffinity.Preferred.Length == 0;
        foreach (TermTally tally in ignoresOthers ? [] : counts.TermsAbout(needs))
        {
            if (tally.Kind != TermKind.AntiAffinity)
            {
                bool isRequired = tally.Kind == TermKind.Affinity;
                Add(tally, tally.Term, isRequired ? needs.Rules.HardPodAffinityWeight : tally.Term.Weight);
            }
        }

        void Add(PodTally tally, AffinityTerm term, int weight)
        {
            if (tally.Total > 0)
            {
                _terms.Add((new DomainCounts(cluster, tally, cluster.TopologyOf(term.TopologyKey)), weight));
            }
        }
    }

    /// <summary>No pod anywhere makes a difference.</summary>
    public bool IsEmpty => _terms.Count == 0;

    public override void Score(ReadOnlySpan<int> nodes, Span<long> scores)
    {
        long lowest = long.MaxValue;
        long highest = long.MinValue;
        for (int index = 0; index < nodes.Length; index++)
        {
            scores[index] = Sum(nodes[index]);
            (lowest, highest) = (Math.Min(lowest, scores[index]), Math.Max(highest, scores[index]));
        }

        for (int index = 0; index < nodes.Length; index++)
        {
            scores[index] = highest == lowest
                ? 0
                : (long)(ScoreMax * ((double)(scores[index] - lowest) / (highest - lowest)));
        }
    }

    private long Sum(int node)
    {
        long sum = 0;
        foreach ((DomainCounts counts, int weight) in _terms)
        {
            sum += (long)weight * counts.Around(node);
        }

        return sum;
    }
}
