using Keelson.NodeAgent.Admission;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Eviction;

/// <summary>
/// Chooses the pod to evict when a node runs out of memory or disk, and says why (kubernetes,
/// pkg/kubelet/eviction/helpers.go: rankMemoryPressure, rankDiskPressureFunc, evictionMessage).
/// </summary>
internal static class EvictionPlan
{
    public const string Memory = "memory";
    public const string Disk = "ephemeral-storage";

    private const long SmallDiskBytes = 1 << 20;
    private const int SparedChecks = 3;

    /// <summary>A pod that would free next to no disk space outlives a short spike, which it has not caused.</summary>
    public static bool IsSpared(string resource, long used, int checksUnderPressure) =>
        resource == Disk && used < SmallDiskBytes && checksUnderPressure <= SparedChecks;

    /// <summary>Whether the images may be on a disk that is low. One of another size is another disk.</summary>
    public static bool HasImages(IEnumerable<ResourceSignal> low, IEnumerable<ResourceSignal> all) => all
        .Where(static signal => signal.Name == EvictionThreshold.ImageDisk)
        .All(images => low.Any(disk => disk.Capacity == images.Capacity));

    public static string ResourceOf(string signal) => signal == EvictionThreshold.Memory ? Memory : Disk;

    /// <summary>
    /// Prefers pods that use more than they requested, then the lowest priority, then the largest excess over the
    /// request. Null if no pod may be evicted.
    /// </summary>
    public static PodUsage? Choose(string resource, IEnumerable<PodUsage> pods) => pods
        .Where(static usage => !CriticalPods.IsCritical(usage.Pod))
        .OrderByDescending(usage => usage.Of(resource) > PodAmounts.Of(resource, usage.Pod))
        .ThenBy(static usage => usage.Pod.Spec.Priority ?? 0)
        .ThenByDescending(usage => usage.Of(resource) - PodAmounts.Of(resource, usage.Pod))
        .FirstOrDefault();

    /// <param name="pod">The pod to evict.</param>
    /// <param name="threshold">Which one is met.</param>
    /// <param name="signal">By what.</param>
    public static string Explain(PodUsage pod, EvictionThreshold threshold, ResourceSignal signal)
    {
        string resource = ResourceOf(signal.Name);
        IEnumerable<string> overuse = pod.Containers.Select(usage => Explain(pod.Pod, usage, resource));
        return $"The node was low on resource: {resource}. Threshold quantity: {threshold.Of(signal.Capacity)}, "
            + $"available: {Text(signal.Available / 1024 * 1024)}. {string.Concat(overuse)}";
    }

    /// <summary>Empty for a container that takes no more than it requested.</summary>
    private static string Explain(Pod pod, ContainerUsage usage, string resource)
    {
        Quantity request = pod.Spec.Containers?.Find(container => container.Name == usage.Name)?.Resources.Requests
            ?.GetValueOrDefault(resource) ?? default;
        long used = resource == Memory ? usage.Memory : usage.Disk;
        return used <= request.Value ? ""
            : $"Container {usage.Name} was using {Text(used)}, request is {request}, has larger consumption of "
                + $"{resource}. ";
    }

    private static Quantity Text(long bytes) => Quantity.Of(bytes, QuantityFormat.BinarySI);
}
