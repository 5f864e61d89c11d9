using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Decisions;

/// <summary>
/// Why filters refuse a pod that fits nowhere, and where preemption cannot change that. The next such pod reads only
/// the nodes that changed since. Many sorts of pods share the local filters, so their refusals are kept apart.
/// </summary>
internal sealed class NodeRefusals
{
    private readonly Dictionary<int, (string[] Now, string[] WithPreemption)> _byNode = [];
    private readonly ReasonCounts _reasons = new();
    private readonly ReasonCounts _preemptionReasons = new();
    private readonly PodNeeds _needs;
    private readonly NodeTable _nodes;
    private readonly StaleNodes _stale;

    /// <summary>What the local filters refuse, which is not counted again here. Null in that instance itself.</summary>
    private readonly NodeRefusals? _local;

    private NodeRefusals(PodNeeds needs, NodeFilter[] filters, ClusterState cluster, NodeRefusals? local) =>
        (_needs, _nodes, _stale, _local) = (needs, cluster.Nodes, new(cluster, filters), local);

    /// <summary>The nodes that <see cref="CountReasons"/> leaves to the other filters.</summary>
    public SlotSet WithRoom { get; } = new();

    /// <summary>The nodes that <see cref="CountPreemptionReasons"/> leaves to be tried.</summary>
    public SlotSet PreemptionCandidates { get; } = new();

    /// <param name="known">The refusals of earlier pods.</param>
    public static NodeRefusals Of(
        PodNeeds needs, NodeFilter[] filters, ClusterState cluster, WorkloadCache<NodeRefusals> known)
    {
        NodeFilter[] local = NodeFilters.LocalOf(filters);
        if (needs.Nodes.Names is { } names)
        {
            return new NodeRefusals(needs, local, cluster, null).ReadNamed(names, local);
        }

        NodeRefusals Read(NodeFilter[] some, NodeRefusals? before) =>
            (known.Find(other => other._local == before && other.Serves(needs, some))
                ?? known.Add(new(needs, some, cluster, before))).ReadStale(some);

        NodeRefusals refusals = Read(local, null);
        NodeFilter[] repeatable = NodeFilters.RepeatableOf(filters, cluster);
        return repeatable.Length > local.Length && refusals.PreemptionCandidates.Slots.Count > 0
            ? Read(repeatable, refusals)
            : refusals;
    }

    public ReasonCounts CountReasons() => _reasons.Plus(_local?._reasons);

    public ReasonCounts CountPreemptionReasons() => _preemptionReasons.Plus(_local?._preemptionReasons);

    private bool Serves(PodNeeds other, NodeFilter[] filters) =>
        _needs.Priority == other.Priority && _needs.NeedsSameRoom(other) && _stale.AreKnown(filters);

    private NodeRefusals ReadNamed(IEnumerable<string> names, NodeFilter[] filters)
    {
        foreach (int node in names.Select(_nodes.FindSlot).OfType<int>())
        {
            Read(node, filters);
        }

        Count(([ExclusionFilter.NotNamed], [FitReport.PreemptionNotHelpful]), _nodes.Count - _byNode.Count);
        return this;
    }

    private NodeRefusals ReadStale(NodeFilter[] filters)
    {
        // The first read also covers what an earlier one left when a filter threw. Order buffers the nodes, so that
        // reading them may change _byNode.
        IEnumerable<int>? initial = _local?.PreemptionCandidates.Slots.Concat(_byNode.Keys).Distinct().Order();
        _stale.Read(filters, node => Read(node, filters), initial);
        return this;
    }

    private void Read(int node, NodeFilter[] filters)
    {
        bool isCandidate = _local?.PreemptionCandidates.Contains(node) ?? _nodes.Objects[node] is not null;
        bool hasRoom = _local?.WithRoom.Contains(node) ?? isCandidate;
        (string[] Now, string[] WithPreemption) reasons =
            (hasRoom ? filters.Explain(node) : [], isCandidate ? ExplainWithPreemption(node, filters) : []);
        if (_byNode.Remove(node, out var before))
        {
            Count(before, -1);
        }

        if (isCandidate)
        {
            Count(_byNode[node] = reasons, 1);
        }

        WithRoom.Set(node, hasRoom && reasons.Now.Length == 0);
        PreemptionCandidates.Set(node, isCandidate && reasons.WithPreemption.Length == 0);
    }

    private void Count((string[] Now, string[] WithPreemption) reasons, int change)
    {
        _reasons.Add(reasons.Now, change);
        _preemptionReasons.Add(reasons.WithPreemption, change);
    }

    private string[] ExplainWithPreemption(int node, NodeFilter[] filters) =>
        NodeFilters.FindRefusing(filters, node) is not { } refusing ? []
        : !refusing.IsResolvable(node) ? [FitReport.PreemptionNotHelpful]
        : !_nodes.Pods[node].Exists(other => other.Priority < _needs.Priority) ? [FitReport.NoVictims]
        : _nodes.WithoutPodsBelow(_needs.Priority, node, () => filters.Explain(node));
}
