using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>What the extenders have said about the nodes that they were shown.</summary>
/// <param name="scores">The scores of the nodes that all extenders accept, by name.</param>
/// <param name="refusals">Why the other nodes were refused, where an extender has given a reason.</param>
internal sealed class ExtenderFilter(
    NodeTable nodes,
    IReadOnlyDictionary<string, long> scores,
    IReadOnlyDictionary<string, (string Reason, bool IsResolvable)> refusals) : NodeFilter
{
    public override bool IsLate => true;

    public override bool Admits(int node) => scores.ContainsKey(nodes.Names[node]);

    public override NodeSubset FindNodes(ClusterState cluster) => cluster.Named(scores.Keys);

    public override bool IsResolvable(int node) =>
        !refusals.TryGetValue(nodes.Names[node], out var refusal) || refusal.IsResolvable;

    public override IEnumerable<string> Explain(int node) =>
        refusals.TryGetValue(nodes.Names[node], out var refusal) ? [refusal.Reason] : [];

    public long ScoreOf(int node) => scores[nodes.Names[node]];
}
