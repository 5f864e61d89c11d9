using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// Notices nodes that no longer report, and keeps new pods away from those that cannot run them (kubernetes,
/// pkg/controller/nodelifecycle/node_lifecycle_controller.go).
/// </summary>
internal static class NodePlan
{
    /// <summary>Five missed heartbeats.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(50);

    /// <summary>For a node that has never reported.</summary>
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(60);

    private static readonly string[] Reported = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];

    /// <summary>Old manifests still select nodes by the older names.</summary>
    private static readonly (string Name, string Older)[] OlderLabels =
        [(WellKnown.OSLabel, WellKnown.BetaOSLabel), (WellKnown.ArchLabel, WellKnown.BetaArchLabel)];

    /// <param name="node">The one to plan for.</param>
    /// <param name="pods">On the node; they matter only if it is down.</param>
    /// <param name="heartbeatAge">Since its last heartbeat.</param>
    /// <param name="eviction">Whether the node may lose its pods if it is not ready.</param>
    public static Plan Of(
        Node node, IEnumerable<Pod> pods, TimeSpan heartbeatAge, Eviction eviction, DateTimeOffset now)
    {
        TimeSpan left = (NodeTaints.StatusOf(node, "Ready").Length == 0 ? StartGrace : Grace) - heartbeatAge;
        if (left <= TimeSpan.Zero && Array.Exists(Reported, type => NodeTaints.StatusOf(node, type) != "Unknown"))
        {
            // The taints follow once the cache shows the new status.
            return new Plan { Writes = [MarkUnknown(node, now)] };
        }

        return new Plan
        {
            Writes =
            [
                .. Mark(node, NodeTaints.Of(node, eviction, now)),
                .. pods.Where(pod => IsInDoubt(pod, node)).Select(pod => MarkNotReady(pod, now).Apart()),
            ],
            RequeueAfter = left > TimeSpan.Zero ? left : null,
        };
    }

    /// <summary>Since when the node itself says that it is not ready; null if it does not.</summary>
    public static DateTimeOffset? NotReadySince(Node? node) =>
        node?.Status.Conditions?.Find(
            static condition => condition is { Type: "Ready", Status: "False" })?.LastTransitionTime;

    private static Write.UpdateStatus MarkUnknown(Node node, DateTimeOffset now)
    {
        Node copy = node.Clone();
        List<NodeCondition> conditions = copy.Status.Conditions ??= [];
        foreach (string type in Reported)
        {
            NodeCondition? condition = conditions.Find(condition => condition.Type == type);
            if (condition is null)
            {
                conditions.Add(condition = new NodeCondition
                {
                    Type = type,
                    Reason = "NodeStatusNeverUpdated",
                    Message = "Kubelet never posted node status.",
                    LastHeartbeatTime = node.Metadata.CreationTimestamp,
                });
            }
            else if (condition.Status != "Unknown")
            {
                condition.Reason = "NodeStatusUnknown";
                condition.Message = "Kubelet stopped posting node status.";
            }

            if (condition.Status != "Unknown")
            {
                condition.LastTransitionTime = now;
            }

            condition.Status = "Unknown";
        }

        return new Write.UpdateStatus(copy)
        {
            Done = !NodeStates.IsReady(node) ? null
                : PlannedEvent.Normal(node, "NodeNotReady", $"Node {node.Metadata.Name} status is now: NodeNotReady"),
        };
    }

    private static IEnumerable<Write> Mark(Node node, List<Taint> taints)
    {
        List<Taint> before = node.Spec.Taints ?? [];
        Dictionary<string, string> labels = node.Metadata.Labels ?? [];
        (string Name, string Older)[] outdated = Array.FindAll(OlderLabels, label =>
            labels.TryGetValue(label.Name, out string? value) && labels.GetValueOrDefault(label.Older) != value);
        // Unchanged taints are the same instances, so comparing references is enough.
        if (outdated.Length == 0 && taints.Count == before.Count && taints.TrueForAll(before.Contains))
        {
            return [];
        }

        Node copy = node.Clone();
        copy.Spec.Taints = taints;
        Array.ForEach(outdated, label => copy.Metadata.Labels![label.Older] = labels[label.Name]);
        return [new Write.Update(copy).Apart()];
    }

    /// <summary>
    /// A node that has lost its container runtime says so, but can say nothing about its pods. If it has called a pod
    /// ready since then, it knows better. Both times are by the node's clock.
    /// </summary>
    private static bool IsInDoubt(Pod pod, Node node) => PodStates.IsReady(pod)
        && (NodeTaints.StatusOf(node, "Ready") == "Unknown"
            || (NotReadySince(node) is { } since && !(PodStates.ReadySince(pod) > since)));

    /// <summary>
    /// Services must not send requests there (kubernetes, pkg/controller/util/node: MarkPodsNotReady).
    /// </summary>
    private static Write.Patch MarkNotReady(Pod pod, DateTimeOffset now) => PodPatches.NotReady(pod, now) with
    {
        Done = PlannedEvent.Warning(pod, "NodeNotReady", "Node is not ready"),
    };
}
