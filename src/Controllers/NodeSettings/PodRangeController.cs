using System.Net;
using Keelson.Client.Caches;
using Keelson.Client.Machines;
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

    /// <summary>The records are read after the nodes, so a deletion in between hides no range.</summary>
    public Plan PlanFor(ObjectKey key, Moment now)
    {
        IReadOnlyList<Node> nodes = _nodes.List();
        Plan PlanWith(IReadOnlyList<KnownMachine> machines) =>
            PodRangePlan.Of(cluster!.Value, nodes, secondary, machines);

        return nodes.Any(PodRangePlan.NeedsRange)
            ? new Plan { Query = new ServerQuery.Machines(PlanWith) }
            : PlanWith([]);
    }
}
