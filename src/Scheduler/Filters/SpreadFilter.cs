using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>
/// Upstream's PodTopologySpread: with the new pod, no domain may be ahead of the emptiest one by more than the allowed
/// skew. For example, with zones of 3, 1 and 1 pods and a skew of 2, the first zone takes no more.
/// </summary>
internal sealed class SpreadFilter : NodeFilter
{
    private const string Reason = "node(s) didn't match pod topology spread constraints";

    private readonly Prepared[] _rules;

    public SpreadFilter(PodProfile pod, ClusterState cluster)
    {
        SpreadRule[] rules = pod.Needs.RequiredSpread;
        Topology[] topologies = [.. rules.Select(rule => cluster.TopologyOf(rule.TopologyKey))];
        _rules = [.. rules.Select(Prepare)];

        Prepared Prepare(SpreadRule rule, int index)
        {
            var nodes = new SpreadNodes(rule, cluster.ResultsOf(pod.Needs), topologies);
            var counts = new DomainCounts(cluster, cluster.Counts.Of(rule.Group), topologies[index], nodes);
            return new Prepared(counts)
            {
                CountMin = counts.Min(rule.DomainsMin),
                SelfMatch = cluster.Counts.Has(rule.Group, pod.Needs) ? 1 : 0,
                SkewMax = rule.SkewMax,
            };
        }
    }

    public override bool Admits(int node)
    {
        foreach (Prepared rule in _rules)
        {
            if (!rule.Admits(node))
            {
                return false;
            }
        }

        return true;
    }

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        earlier is SpreadFilter other
        && _rules.AreAlike(other._rules, static (rule, before) => rule.Continues(before))
            ? []
            : null;

    public override bool IsResolvable(int node) => Array.TrueForAll(_rules, rule => rule.HasLabel(node));

    public override IEnumerable<string> Explain(int node) =>
        [IsResolvable(node) ? Reason : $"{Reason} (missing required label)"];

    private sealed record Prepared(DomainCounts Counts)
    {
        /// <summary>Pods in the emptiest domain.</summary>
        public required int CountMin { get; init; }

        /// <summary>1 if the new pod matches the constraint's own selector.</summary>
        public required int SelfMatch { get; init; }

        public required int SkewMax { get; init; }

        public bool HasLabel(int node) => Counts.HasLabel(node);

        public bool Continues(Prepared earlier) =>
            Counts.Continues(earlier.Counts) && this with { Counts = earlier.Counts } == earlier;

        public bool Admits(int node) =>
            HasLabel(node) && Counts.Around(node) + SelfMatch - CountMin <= SkewMax;
    }
}
