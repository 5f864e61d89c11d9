using Keelson.NodeAgent.Admission;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Eviction;

/// <summary>
/// Chooses the pod to evict when a node runs out of memory, disk or process IDs, and says why (kubernetes,
/// pkg/kubelet/eviction/helpers.go: rankMemoryPressure, rankDiskPressureFunc, rankPIDPressure, evictionMessage).
/// </summary>
internal static class EvictionPlan
{
    public const string Memory = "memory";
    public const string Disk = "ephemeral-storage";
    public const string Inodes = "inodes";
    public const string Processes = "pids";

    private const long SmallDiskBytes = 1 << 20;
    private const long FewInodes = 256;

    /// <summary>A pod matters to a disk if it has this fraction of what is still available there.</summary>
    private const int AvailableDivisor = 10;

    /// <summary>The grace period of a pod that is evicted at once (eviction_manager.go).</summary>
    public static TimeSpan ImmediateGrace { get; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The pods whose eviction helps a disk that is low. A kubelet evicts all, even if other files have filled it.
    /// Here the pods must together have what is lacking, or each enough to threaten what is left.
    /// </summary>
    /// <param name="all">The node's signals, by which its two disks are told apart.</param>
    public static IEnumerable<PodUsage> WorthEvicting(
        IEnumerable<PodUsage> pods, EvictionThreshold threshold, ResourceSignal low, IEnumerable<ResourceSignal> all)
    {
        string resource = ResourceOf(low.Name);
        bool isShared = all.Where(each => ResourceOf(each.Name) == resource).All(each => each.Capacity == low.Capacity);
        PodUsage[] candidates =
        [
            .. from pod in pods
               let usage = isShared ? pod : PartOn(low, pod)
               where !CriticalPods.IsCritical(pod.Pod)
                   && usage.Of(resource) >= (resource == Disk ? SmallDiskBytes : FewInodes)
               select usage,
        ];
        long lacking = threshold.Of(low.Capacity).Value - low.Available;
        return candidates.Sum(usage => usage.Of(resource)) >= lacking
            ? candidates
            : candidates.Where(usage => usage.Of(resource) >= low.Available / AvailableDivisor);
    }

    public static bool IsOnDisk(string resource) => resource is Disk or Inodes;

    /// <param name="softMax">See <see cref="NodeSettings.EvictionPodGraceMax"/>.</param>
    public static TimeSpan GraceOf(Pod pod, EvictionThreshold threshold, TimeSpan softMax)
    {
        TimeSpan own = ContainerRules.GraceOf(pod);
        TimeSpan soft = softMax < TimeSpan.Zero || own < softMax ? own : softMax;
        return threshold.Grace is not null && soft > ImmediateGrace ? soft : ImmediateGrace;
    }

    /// <summary>Whether the images may be on a disk that is low. One of another size is another disk.</summary>
    public static bool HasImages(IEnumerable<ResourceSignal> low, IEnumerable<ResourceSignal> all)
    {
        ResourceSignal[] images =
            [.. all.Where(static each => each.Name is EvictionThreshold.ImageDisk or EvictionThreshold.ImageInodes)];
        return images.Length == 0 || low.Any(disk => Array.Exists(images, own => own.Capacity == disk.Capacity));
    }

    public static string ResourceOf(string signal) => signal switch
    {
        EvictionThreshold.Memory => Memory,
        EvictionThreshold.NodeInodes or EvictionThreshold.ImageInodes => Inodes,
        EvictionThreshold.Processes => Processes,
        _ => Disk,
    };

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
        bool isBytes = resource is Memory or Disk;
        IEnumerable<string> overuse = isBytes ? pod.Containers.Select(usage => Explain(pod.Pod, usage, resource)) : [];
        Quantity available = isBytes ? Text(signal.Available / 1024 * 1024) : Quantity.Of(signal.Available);
        return $"The node was low on resource: {resource}. Threshold quantity: {threshold.Of(signal.Capacity)}, "
            + $"available: {available}. {string.Concat(overuse)}";
    }

    /// <summary>What containers write lies with the images; volumes and logs lie on the node's disk.</summary>
    private static PodUsage PartOn(ResourceSignal disk, PodUsage usage) =>
        disk.Name is EvictionThreshold.ImageDisk or EvictionThreshold.ImageInodes
            ? new PodUsage(usage.Pod, usage.Containers)
            : usage with { Containers = [] };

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
