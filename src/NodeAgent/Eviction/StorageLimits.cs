using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Eviction;

/// <summary>
/// The limits that a pod has set for its own use of the disk (kubernetes, pkg/kubelet/eviction/eviction_manager.go:
/// localStorageEviction).
/// </summary>
internal static class StorageLimits
{
    public static bool HasAny(PodSpec spec) => LimitedVolumesOf(spec).Any() || !LimitOf(spec).IsZero;

    /// <summary>Which limit the pod has exceeded, as a sentence; null if none.</summary>
    public static string? FindExcess(PodUsage usage) =>
        VolumeExcesses(usage).Concat(PodExcesses(usage)).Concat(ContainerExcesses(usage)).FirstOrDefault();

    private static IEnumerable<Volume> LimitedVolumesOf(PodSpec spec) =>
        (spec.Volumes ?? []).Where(static volume => volume.EmptyDir is { Medium: "", SizeLimit.IsZero: false });

    private static Quantity LimitOf(PodSpec spec) => PodResources.SumLimits(spec).GetValueOrDefault(EvictionPlan.Disk);

    private static IEnumerable<string> VolumeExcesses(PodUsage usage) =>
        from volume in LimitedVolumesOf(usage.Pod.Spec)
        let limit = volume.EmptyDir!.SizeLimit!.Value
        where usage.Volumes.GetValueOrDefault(volume.Name) > limit.Value
        select $"Usage of EmptyDir volume \"{volume.Name}\" exceeds the limit \"{limit}\". ";

    private static string[] PodExcesses(PodUsage usage) =>
        LimitOf(usage.Pod.Spec) is { IsZero: false } limit && usage.Of(EvictionPlan.Disk) > limit.Value
            ? [$"Pod ephemeral local storage usage exceeds the total limit of containers {limit}. "]
            : [];

    private static IEnumerable<string> ContainerExcesses(PodUsage usage) =>
        from container in ContainerRules.LongRunningOf(usage.Pod.Spec)
        let limit = container.Resources.Limits?.GetValueOrDefault(EvictionPlan.Disk) ?? default
        let written = usage.Containers.Where(usage => usage.Name == container.Name).Sum(static usage => usage.Disk)
        where !limit.IsZero && written + usage.Logs.GetValueOrDefault(container.Name) > limit.Value
        select $"Container {container.Name} exceeded its local ephemeral storage limit \"{limit}\". ";
}
