using Keelson.Base;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Controllers.EndpointSlices;

/// <summary>Keeps the slices of services by <see cref="EndpointSlicePlan"/>.</summary>
internal sealed class EndpointSliceController : IController
{
    private const string ServiceIndex = "service";
    private const int BatchNodesMin = 1000;

    private static readonly TimeSpan BatchPeriodPerNode = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan BatchPeriodMax = TimeSpan.FromSeconds(1);

    private readonly ILister<Service> _services;
    private readonly Indexer<Node> _nodes;
    private readonly Children<Service, EndpointSlice> _slices;
    private readonly ILister<EndpointSlice> _labelled;
    private readonly ServicePods _pods;
    private readonly TriggerTimes _triggers = new();

    public EndpointSliceController(Watches watches)
    {
        _services = watches.Follow<Service>();
        _nodes = watches.Read<Node>().Indexer;
        _slices = watches.FollowChildren<Service, EndpointSlice>(_services, selectorOf: null);
        _labelled = watches.ReadBy<EndpointSlice>(
            ServiceIndex, static slice => EndpointSlicePlan.ServicesOf(slice).Select(static key => key.ToString()));
        watches.Follow<EndpointSlice>(EndpointSlicePlan.ServicesOf);
        _pods = new ServicePods(watches, () => BatchPeriodOf(_nodes.Size));
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        if (_services.Find(key.Namespace, key.Name) is not
            { Metadata.DeletionTimestamp: null, Spec.Selector.Count: > 0 } service)
        {
            _triggers.Forget(key);
            return Plan.Nothing;
        }

        Pod[] pods = [.. _pods.Of(service)];
        IEnumerable<EndpointSlice> slices = _slices.Of(service)
            .UnionBy(_labelled.ByIndex(ServiceIndex, key.ToString()), static slice => slice.Metadata.Uid);
        Plan plan = EndpointSlicePlan.Of(service, pods, slices, NodeOf, _triggers.Next(service, pods));
        bool hasAllNodes = Array.TrueForAll(pods, pod => NodeOf(pod.Spec.NodeName) is not null);
        return plan with { Size = pods.Length, RequeueAfter = hasAllNodes ? null : RetryDelays.AfterLastingFailure };
    }

    /// <summary>
    /// Every node gets every version of a slice, so in a large cluster the changes of a moment share one. Upstream has
    /// a flag for that, --endpointslice-updates-batch-period.
    /// </summary>
    private static TimeSpan BatchPeriodOf(int nodes) => nodes < BatchNodesMin
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Min(nodes * BatchPeriodPerNode.Ticks, BatchPeriodMax.Ticks));

    private Node? NodeOf(string name) => _nodes.Find("", name);
}
