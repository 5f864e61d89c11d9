using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Decisions;

/// <summary>The nodes that pass a pod's local filters. Kept for pods that most nodes refuse.</summary>
internal sealed class NodesWithRoom(PodNeeds needs, NodeTable nodes)
{
    private readonly SlotSet _nodes = new();
    private long _version;

    public PodNeeds Needs => needs;

    public NodeSubset Read(NodeFilter[] filters)
    {
        NodeFilter[] local = NodeFilters.LocalOf(filters);
        foreach (int node in nodes.Changes.After(_version))
        {
            _nodes.Set(node, local.Admit(node));
        }

        _version = nodes.Changes.Version;
        return new(_nodes.Slots);
    }
}
