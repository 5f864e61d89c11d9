using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's NodeResourcesFit: what the pod requests must be left on the node.</summary>
internal sealed class ResourceFilter : NodeFilter
{
    private readonly NodeTable _nodes;
    private readonly Request[] _requests;

    public ResourceFilter(PodNeeds needs, NodeTable nodes)
    {
        _nodes = nodes;
        bool hasDevices = needs.Rules.Filters(SchedulerPlugins.DynamicResources);
        _requests =
        [
            .. needs.Requests.Take(Amounts.Storage + 1).Select(
                static (amount, index) => new Request(index, amount, false))
                .Where(static request => request.Amount > 0),
            .. needs.Extended.Where(resource => !needs.Rules.Ignores(resource.Name)).Select(resource => new Request(
                resource.Index, needs.Requests[resource.Index], hasDevices && nodes.DeviceResources.Contains(
                    resource.Name))),
        ];
    }

    public override bool IsLocal => true;

    public override bool Admits(int node)
    {
        foreach (Request request in _requests)
        {
            if (!Fits(request, node, _nodes.Requested[request.Resource][node]))
            {
                return false;
            }
        }

        return _nodes.PodsLeft[node] > 0;
    }

    /// <summary>Preemption cannot help on a node that is too small even when empty.</summary>
    public override bool IsResolvable(int node) =>
        Array.TrueForAll(_requests, request => Fits(request, node, 0));

    public override IEnumerable<string> Explain(int node)
    {
        if (_nodes.PodsLeft[node] <= 0)
        {
            yield return "Too many pods";
        }

        foreach (Request request in _requests)
        {
            if (!Fits(request, node, _nodes.Requested[request.Resource][node]))
            {
                yield return $"Insufficient {_nodes.Resources.First(entry => entry.Value == request.Resource).Key}";
            }
        }
    }

    private bool Fits(Request request, int node, long taken) =>
        _nodes.Allocatable[request.Resource][node] is var allocatable
        && (request.Amount <= allocatable - taken || (allocatable == 0 && request.HasDeviceClass));

    /// <param name="HasDeviceClass">On a node without the resource, the filter for devices decides.</param>
    private readonly record struct Request(int Resource, long Amount, bool HasDeviceClass);
}
