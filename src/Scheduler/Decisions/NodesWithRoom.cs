using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Decisions;

/// <summary>The nodes that pass some of a pod's filters. Kept for pods that most nodes refuse.</summary>
internal sealed class NodesWithRoom(PodNeeds needs, NodeFilter[] first, ClusterState cluster)
{
    private readonly SlotSet _nodes = new();
    private readonly StaleNodes _stale = new(cluster, first);

    public bool Serves(PodNeeds other, NodeFilter[] filters) => needs.NeedsSameRoom(other) && _stale.AreKnown(filters);

    public NodeSubset Read(NodeFilter[] filters)
    {
        _stale.Read(filters, node => _nodes.Set(node, filters.Admit(node)));
        return new(_nodes.Slots);
    }
}
