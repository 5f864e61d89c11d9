using Keelson.NodeAgent.Admission;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Resources;

/// <summary>What the lack of a resource means for a node and its new pods.</summary>
internal static class PressureRules
{
    public const string Memory = "MemoryPressure";
    public const string Disk = "DiskPressure";
    public const string Processes = "PIDPressure";

    private static readonly Taint MemoryTaint =
        new() { Key = "node.kubernetes.io/memory-pressure", Effect = "NoSchedule" };

    /// <summary>The node's condition.</summary>
    public static string ConditionOf(string signal) => signal switch
    {
        EvictionThreshold.Memory => Memory,
        EvictionThreshold.Processes => Processes,
        _ => Disk,
    };

    /// <summary>
    /// Why a node under pressure rejects a pod; null if it admits it (kubernetes,
    /// pkg/kubelet/eviction/eviction_manager.go: Admit).
    /// </summary>
    public static Rejection? FindRejection(Pod pod, IReadOnlyList<string> conditions)
    {
        bool isAdmitted = conditions.Count == 0
            || CriticalPods.IsCritical(pod)
            || (conditions is [Memory] && (pod.Status.QosClass != "BestEffort"
                || pod.Spec.Tolerations?.Exists(static toleration => Tolerations.Tolerates(toleration, MemoryTaint))
                    == true));
        return isAdmitted ? null
            : new Rejection("Evicted", $"The node had condition: [{string.Join(' ', conditions)}]. ");
    }
}
