using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Decisions;

/// <summary>
/// Why the local filters refuse a pod that fits nowhere, and where preemption cannot change that. The next such pod
/// reads only the nodes that changed since.
/// </summary>
internal sealed class NodeRefusals(PodNeeds needs, NodeTable nodes)
{
    private readonly Dictionary<int, (string[] Now, string[] WithPreemption)> _byNode = [];
    private long _version;

    public ReasonCounts Reasons { get; } = new();

    /// <summary>The nodes that <see cref="Reasons"/> leaves to the other filters.</summary>
    public SlotSet WithRoom { get; } = new();

    public ReasonCounts PreemptionReasons { get; } = new();

    /// <summary>The nodes that <see cref="PreemptionReasons"/> leaves to be tried.</summary>
    public SlotSet PreemptionCandidates { get; } = new();

    /// <param name="known">Those of earlier pods.</param>
    public static NodeRefusals Of(PodNeeds needs, NodeFilter[] filters, NodeTable nodes, RecentList<NodeRefusals> known)
    {
        NodeFilter[] local = NodeFilters.LocalOf(filters);
        return needs.Nodes.Names is { } names
            ? new NodeRefusals(needs, nodes).ReadNamed(names, local)
            : (known.Find(other => other.Serves(needs)) ?? known.Add(new(needs, nodes))).ReadChanged(local);
    }

    private bool Serves(PodNeeds other) => needs.Priority == other.Priority && needs.NeedsSameRoom(other);

    private NodeRefusals ReadNamed(IEnumerable<string> names, NodeFilter[] local)
    {
        foreach (int node in names.Select(nodes.FindSlot).OfType<int>())
        {
            Read(node, local);
        }

        Count(([ExclusionFilter.NotNamed], [FitReport.PreemptionNotHelpful]), nodes.Count - _byNode.Count);
        return this;
    }

    private NodeRefusals ReadChanged(NodeFilter[] local)
    {
        foreach (int node in nodes.Changes.After(_version))
        {
            Read(node, local);
        }

        _version = nodes.Changes.Version;
        return this;
    }

    private void Read(int node, NodeFilter[] local)
    {
        if (_byNode.Remove(node, out var reasons))
        {
            Count(reasons, -1);
        }

        bool exists = nodes.Objects[node] is not null;
        if (exists)
        {
            _byNode[node] = reasons = (Explain(node, local), ExplainWithPreemption(node, local));
            Count(reasons, 1);
        }

        WithRoom.Set(node, exists && reasons.Now.Length == 0);
        PreemptionCandidates.Set(node, exists && reasons.WithPreemption.Length == 0);
    }

    private void Count((string[] Now, string[] WithPreemption) reasons, int change)
    {
        Reasons.Add(reasons.Now, change);
        PreemptionReasons.Add(reasons.WithPreemption, change);
    }

    private static string[] Explain(int node, NodeFilter[] local) =>
        [.. NodeFilters.FindRefusing(local, node)?.Explain(node) ?? []];

    private string[] ExplainWithPreemption(int node, NodeFilter[] local) =>
        NodeFilters.FindRefusing(local, node) is not { } refusing ? []
        : !refusing.IsResolvable(node) ? [FitReport.PreemptionNotHelpful]
        : !nodes.Pods[node].Exists(other => other.Priority < needs.Priority) ? [FitReport.NoVictims]
        : nodes.WithoutPodsBelow(needs.Priority, node, () => Explain(node, local));
}
