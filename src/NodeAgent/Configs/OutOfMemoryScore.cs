using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// The order in which the kernel's OOM killer picks containers: the larger the memory request, the later (kubernetes,
/// pkg/kubelet/qos/policy.go).
/// </summary>
internal static class OutOfMemoryScore
{
    private const int Guaranteed = -997;
    private const int BestEffort = 1000;
    private const int CriticalPriority = 2_000_000_000;

    public static int Of(Pod pod, Container container, long capacity)
    {
        double share = Math.Min(1, RequestOf(pod.Spec, container) / Math.Max(1.0, capacity));
        return pod.Status.QosClass == "Guaranteed" || pod.Spec.Priority >= CriticalPriority ? Guaranteed
            : pod.Status.QosClass == "BestEffort" ? BestEffort
            : Math.Clamp(BestEffort - (int)(BestEffort * share), BestEffort + Guaranteed, BestEffort - 1);
    }

    /// <summary>A sidecar is killed no sooner than the containers that it serves.</summary>
    private static double RequestOf(PodSpec spec, Container container)
    {
        bool isSidecar = ContainerRules.IsSidecar(container) && spec.InitContainers?.Contains(container) == true;
        double min = isSidecar ? (spec.Containers ?? []).Min(OwnRequestOf) : 0;
        return Math.Max(OwnRequestOf(container), min) + ShareOfPod(spec);
    }

    /// <summary>What the pod requests beyond its containers is divided among them.</summary>
    private static double ShareOfPod(PodSpec spec)
    {
        double whole = spec.Resources?.Requests?.GetValueOrDefault("memory").ToDouble() ?? 0;
        Container[] containers = [.. ContainerRules.AllOf(spec)];
        return Math.Max(0, whole - containers.Sum(OwnRequestOf)) / containers.Length;
    }

    private static double OwnRequestOf(Container container) =>
        container.Resources.Requests?.GetValueOrDefault("memory").ToDouble() ?? 0;
}
