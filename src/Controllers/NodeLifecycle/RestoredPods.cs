using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// The pods that a node which is not ready has called ready again. Their conditions need not show it: a kubelet puts
/// back its own with the old time (kubernetes, pkg/kubelet/status/status_manager.go: needsReconcile). Marking such a
/// pod again would take it in and out of its services for ever.
/// </summary>
internal sealed class RestoredPods(ILister<Node> nodes) : IObjectHandler<Pod>
{
    /// <summary>By the pod's uid: since when its node was not ready. A later outage is another matter.</summary>
    private readonly ConcurrentDictionary<string, DateTimeOffset> _outages = new(StringComparer.Ordinal);

    public bool Contains(Pod pod, Node node) =>
        _outages.TryGetValue(pod.Metadata.Uid, out DateTimeOffset since) && since == NodePlan.NotReadySince(node);

    public void Added(Pod value)
    {
    }

    public void Updated(Pod before, Pod after)
    {
        if (before.Metadata.Uid != after.Metadata.Uid)
        {
            Deleted(before);
        }
        else if (before.Spec.NodeName == after.Spec.NodeName && !PodStates.IsReady(before) && PodStates.IsReady(after)
            && NodePlan.NotReadySince(nodes.Find("", after.Spec.NodeName)) is { } since)
        {
            _outages[after.Metadata.Uid] = since;
        }
    }

    public void Deleted(Pod last) => _outages.TryRemove(last.Metadata.Uid, out _);
}
