using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeSettings;

/// <summary>
/// Tells nodes how long they may cache Secrets and ConfigMaps: the more nodes, the longer (kubernetes,
/// pkg/controller/ttl/ttl_controller.go).
/// </summary>
internal sealed class NodeTtlController : IController, IObjectHandler<Node>
{
    private const string Annotation = "node.alpha.kubernetes.io/ttl";

    /// <summary>The sizes overlap, so that a node that comes and goes does not make all others change.</summary>
    private static readonly (int NodesMin, int NodesMax, string Seconds)[] Steps =
        [(0, 100, "0"), (90, 500, "15"), (450, 1000, "30"), (900, 2000, "60"), (1800, int.MaxValue, "300")];

    private readonly ILister<Node> _nodes;
    private int _count;
    private volatile int _step;

    public NodeTtlController(Watches watches)
    {
        watches.Read<Node>().AddHandler(this);
        _nodes = watches.Follow<Node>();
    }

    /// <summary>A node learns of a new step with its own next change, which spreads the writes.</summary>
    public Plan PlanFor(ObjectKey key, Moment now)
    {
        string seconds = Steps[_step].Seconds;
        return _nodes.Find("", key.Name) is { } node
            && node.Metadata.Annotations?.GetValueOrDefault(Annotation) != seconds
                ? new Plan
                {
                    Writes =
                    [
                        new Write.Patch(node, $$"""{"metadata":{"annotations":{"{{Annotation}}":"{{seconds}}"} } }"""),
                    ],
                }
                : Plan.Nothing;
    }

    public void Added(Node value) => _step += ++_count > Steps[_step].NodesMax ? 1 : 0;

    public void Updated(Node before, Node after)
    {
    }

    public void Deleted(Node last) => _step -= --_count < Steps[_step].NodesMin ? 1 : 0;
}
