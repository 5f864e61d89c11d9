using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Controllers.ResourceClaims;

/// <summary>
/// Deletes the pods of a claim whose devices have a taint that it does not tolerate, or no longer (kubernetes,
/// pkg/controller/devicetainteviction).
/// </summary>
internal static class DeviceEvictionPlan
{
    /// <param name="taintsOf">The taints of a device that have the effect NoExecute.</param>
    /// <param name="find">Any pod of the claim's namespace, by name.</param>
    public static Plan Of(
        ResourceClaim claim,
        Func<DeviceRequestAllocationResult, IEnumerable<DeviceTaint>> taintsOf,
        Func<string, Pod?> find,
        Moment now) =>
        DeviceClaims.ResultsOf(claim).SelectMany(
            device => taintsOf(device).Select(taint => TimeLeft(device, taint, now)))
            .Min() switch
        {
            null => Plan.Nothing,
            { Ticks: > 0 } left => new Plan { RequeueAfter = left },
            _ => new Plan { Writes = [.. UsersOf(claim, find).SelectMany(pod => Evict(pod, now))] },
        };

    /// <summary>Null if the pods may stay for ever.</summary>
    private static TimeSpan? TimeLeft(DeviceRequestAllocationResult device, DeviceTaint taint, Moment now)
    {
        DeviceToleration[] fitting = [.. (device.Tolerations ?? []).Where(each => DeviceClaims.Tolerates(each, taint))];
        return fitting.Length == 0 ? TimeSpan.Zero
            : fitting.Any(static toleration => toleration.TolerationSeconds is null) ? null
            : Seconds.ToTimeSpan(Math.Max(0, fitting.Min(static toleration => toleration.TolerationSeconds!.Value)))
                - now.Since(taint.TimeAdded ?? DateTimeOffset.UnixEpoch);
    }

    private static IEnumerable<Pod> UsersOf(ResourceClaim claim, Func<string, Pod?> find) =>
        from user in claim.Status.ReservedFor ?? []
        let pod = user is { ApiGroup: "", Resource: "pods" } ? find(user.Name) : null
        where pod?.Metadata.Uid == user.Uid && pod.Spec.NodeName.Length > 0 && PodStates.IsActive(pod)
        select pod;

    private static IEnumerable<Write> Evict(Pod pod, DateTimeOffset now) =>
    [
        PodPatches.Disrupted(
            pod, "DeletionByDeviceTaintManager", "Device Taint manager: deleting due to NoExecute taint", now).Apart(),
        new Write.Delete(pod)
        {
            Done = PlannedEvent.Normal(pod, "DeviceTaintManagerEviction", "Marking for deletion"),
        }.Apart(),
    ];
}
