using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>What the extenders have said about the nodes that they were shown.</summary>
/// <param name="scores">Of the nodes that all of them accept, by name.</param>
/// <param name="refusals">Of others, where an extender has given a reason.</param>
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
