using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.TaintEviction;

/// <summary>Reconciles the pods of tainted nodes by <see cref="TaintEvictionPlan"/>.</summary>
internal sealed class TaintEvictionController : IController
{
    private readonly ILister<Node> _nodes;
    private readonly ILister<Pod> _pods;

    /// <summary>By node: the pods whose time on it runs out.</summary>
    private readonly ConcurrentDictionary<string, IReadOnlyList<EvictionCountdown>> _countdowns =
        new(StringComparer.Ordinal);

    public TaintEvictionController(Watches watches)
    {
        _nodes = watches.Follow<Node>();
        _pods = watches.ReadBy<Pod>(PodsByNode.Name, PodsByNode.ValuesOf);
        watches.Follow<Pod>(pod => IsTainted(pod.Spec.NodeName) ? [new ObjectKey("", pod.Spec.NodeName)] : []);
    }

    public string EventSource => "taint-eviction-controller";

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        _countdowns.TryRemove(key.Name, out IReadOnlyList<EvictionCountdown>? before);
        if (_nodes.Find("", key.Name) is not { } node)
        {
            return Plan.Nothing;
        }

        (Plan plan, IReadOnlyList<EvictionCountdown> running) =
            TaintEvictionPlan.Of(node, _pods.ByIndex(PodsByNode.Name, key.Name), before ?? [], now);
        if (running.Count > 0)
        {
            _countdowns[key.Name] = running;
        }

        return plan;
    }

    private bool IsTainted(string node) =>
        node.Length > 0
        && _nodes.Find("", node)?.Spec.Taints?.Exists(static taint => taint.Effect == "NoExecute") == true;
}
