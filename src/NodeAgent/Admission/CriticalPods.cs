using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Admission;

/// <summary>Which pods a node keeps when not all can stay (kubernetes, pkg/kubelet/types/pod_update.go).</summary>
internal static class CriticalPods
{
    /// <summary>system-cluster-critical, the lower of the two priorities of the system.</summary>
    private const int CriticalPriority = 2_000_000_000;

    /// <summary>
    /// Whether the cluster needs the pod: static pods, their mirrors, and pods of the system's priorities.
    /// </summary>
    public static bool IsCritical(Pod pod) =>
        StaticPodAnnotations.IsStatic(pod)
        || StaticPodAnnotations.MirrorOf(pod) is not null
        || pod.Spec.Priority >= CriticalPriority;

    /// <summary>Whether one pod may preempt another.</summary>
    public static bool MayPreempt(Pod pod, Pod other) =>
        (IsCritical(pod) && !IsCritical(other)) || pod.Spec.Priority > other.Spec.Priority;
}
