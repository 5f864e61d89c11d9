using System.Net;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeSettings;

/// <summary>Gives nodes their ranges by <see cref="PodRangePlan"/>.</summary>
internal sealed class PodRangeController(Watches watches, IPNetwork? cluster, IPNetwork? secondary) : IController
{
    /// <summary>The only key: two plans at a time could give one range away twice.</summary>
    private static readonly ObjectKey All = new("", "nodes");

    private readonly ILister<Node> _nodes = watches.Follow<Node>(node => cluster is { } all
        && (PodRangePlan.NeedsRange(node) || PodRangePlan.NeedsClusterRanges(node, all, secondary)) ? [All] : []);

    public string EventSource => "cidrAllocator";

    public Plan PlanFor(ObjectKey key, Moment now) => PodRangePlan.Of(cluster!.Value, _nodes.List(), secondary);
}
