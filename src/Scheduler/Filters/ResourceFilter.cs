using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's NodeResourcesFit: what the pod requests must be left on the node.</summary>
internal sealed class ResourceFilter : NodeFilter
{
    private readonly NodeTable _nodes;
    private readonly (int Resource, long Amount)[] _requests;

    public ResourceFilter(PodNeeds needs, NodeTable nodes)
    {
        _nodes = nodes;
        _requests =
        [
            .. needs.Requests.Index().Where(static request => request.Item > 0)
                .Select(static request => (request.Index, request.Item)),
        ];
    }

    public override bool IsLocal => true;

    public override bool Admits(int node)
    {
        foreach ((int resource, long amount) in _requests)
        {
            if (amount > FreeOf(resource, node))
            {
                return false;
            }
        }

        return _nodes.Pods[node].Count < _nodes.PodsMax[node];
    }

    /// <summary>Preemption cannot help on a node that is too small even when empty.</summary>
    public override bool IsResolvable(int node) =>
        Array.TrueForAll(_requests, request => request.Amount <= _nodes.Allocatable[request.Resource][node]);

    public override IEnumerable<string> Explain(int node)
    {
        if (_nodes.Pods[node].Count >= _nodes.PodsMax[node])
        {
            yield return "Too many pods";
        }

        foreach ((int resource, long amount) in _requests)
        {
            if (amount > FreeOf(resource, node))
            {
                yield return $"Insufficient {_nodes.Resources.First(entry => entry.Value == resource).Key}";
            }
        }
    }

    private long FreeOf(int resource, int node) =>
        _nodes.Allocatable[resource][node] - _nodes.Requested[resource][node];
}
