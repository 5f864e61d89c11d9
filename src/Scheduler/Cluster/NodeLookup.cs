namespace Keelson.Scheduler.Cluster;

/// <summary>
/// Finds the nodes that a selector may match, without reading all nodes. A result can have more than those; it is null
/// if the selector only rules nodes out.
/// </summary>
internal static class NodeLookup
{
    public static NodeSubset Named(this ClusterState cluster, params IEnumerable<string> names) =>
        new(names.Select(cluster.Nodes.FindSlot).OfType<int>().ToArray());

    public static NodeSubset? MayMatch(this ClusterState cluster, Dictionary<string, string>? labels) =>
        NodeSubset.Smallest((labels ?? []).Select(label => cluster.TopologyOf(label.Key).WithValues([label.Value])));

    public static NodeSubset? MayMatch(this ClusterState cluster, NodeSelector? selector) =>
        selector?.NodeSelectorTerms is { } terms ? NodeSubset.Union(terms.Select(cluster.MayMatch)) : null;

    public static NodeSubset? MayMatch(this ClusterState cluster, NodeSelectorTerm term) =>
        term.MatchFields?.Find(static field => field.Operator == "In") is { } names
            ? cluster.Named(names.Values ?? [])
            : NodeSubset.Smallest((term.MatchExpressions ?? []).Select(label => label.Operator switch
            {
                "In" => cluster.TopologyOf(label.Key).WithValues(label.Values ?? []),
                "NotIn" or "DoesNotExist" => null,
                _ => cluster.TopologyOf(label.Key).WithAnyValue(),
            }));
}
