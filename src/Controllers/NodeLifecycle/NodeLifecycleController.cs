using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>Reconciles nodes by <see cref="NodePlan"/>.</summary>
internal sealed class NodeLifecycleController : IController
{
    /// <summary>Upstream's interval (kubernetes, pkg/controller/nodelifecycle/config: NodeMonitorPeriod).</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Heartbeats _heartbeats;
    private readonly LeaseCheck _leases;
    private readonly EvictionLimiter _limiter;
    private readonly ILister<Node> _nodes;
    private readonly ILister<Pod> _pods;
    private readonly RestoredPods _restored;

    /// <summary>The uids of the nodes whose registration was reported, by name.</summary>
    private readonly ConcurrentDictionary<string, string> _known = new(StringComparer.Ordinal);

    public NodeLifecycleController(Watches watches, TimeProvider time, EvictionLimits limits)
    {
        _heartbeats = new Heartbeats(time);
        _leases = new LeaseCheck(_heartbeats);
        _nodes = watches.Follow<Node>();
        _limiter = new EvictionLimiter(_nodes, _heartbeats, limits);
        _pods = watches.ReadBy<Pod>(PodsByNode.Name, PodsByNode.ValuesOf);
        _restored = new RestoredPods(_nodes);
        watches.Read<Pod>().AddHandler(_restored);
        watches.Read<Lease>().AddHandler(_heartbeats);
        watches.Read<Node>().AddHandler(_heartbeats);
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        if (_nodes.Find("", key.Name) is not { } node)
        {
            _leases.Forget(key.Name);
            return _known.TryRemove(key.Name, out string? uid)
                ? new Plan { Events = [EventOf(key.Name, uid, "RemovingNode", $"Removing Node {key.Name} from")] }
                : Plan.Nothing;
        }

        bool isDown = NodeTaints.IsDown(node);
        Eviction eviction = isDown ? _limiter.For(node, now.Elapsed) : Eviction.Later;
        IEnumerable<Pod> pods = (isDown ? _pods.ByIndex(PodsByNode.Name, key.Name) : [])
            .Where(pod => !_restored.Contains(pod, node));
        Plan plan = NodePlan.Of(node, pods, _heartbeats.AgeOf(key.Name), eviction, now);
        if (_known.TryAdd(key.Name, node.Metadata.Uid))
        {
            PlannedEvent planned =
                EventOf(key.Name, node.Metadata.Uid, "RegisteredNode", $"Registered Node {key.Name} in");
            plan = plan with { Events = [planned] };
        }

        // What happens to a node that is not ready also depends on the others.
        return _leases.Guard(
            key.Name, isDown && !(plan.RequeueAfter < Interval) ? plan with { RequeueAfter = Interval } : plan);
    }

    private static PlannedEvent EventOf(string name, string uid, string reason, string what) => PlannedEvent.Normal(
        new Node { Metadata = new ObjectMeta { Name = name, Uid = uid } },
        reason,
        $"Node {name} event: {what} Controller");
}
