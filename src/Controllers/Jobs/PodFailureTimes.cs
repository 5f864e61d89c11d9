using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>Whether and when a job's pod has failed.</summary>
internal static class PodFailureTimes
{
    /// <summary>
    /// A pod that somebody deletes counts as failed at once, unless the job waits for its end (kubernetes,
    /// pkg/controller/job/job_controller.go: isPodFailed).
    /// </summary>
    public static bool HasFailed(Job job, Pod pod) => pod.Status.Phase == "Failed"
        || (pod.Metadata.DeletionTimestamp is not null && pod.Status.Phase != "Succeeded" && !WaitsForEnds(job));

    /// <summary>Pods that are being deleted are replaced only when they have ended.</summary>
    public static bool WaitsForEnds(Job job) => job.Spec.PodReplacementPolicy == "Failed";

    /// <summary>
    /// When the pod finished, estimated if its node did not report it (the same folder, backoff_utils.go).
    /// </summary>
    public static DateTimeOffset TimeOf(Pod pod) =>
        LastExit(pod)
        ?? pod.Status.Conditions?.Find(
            static condition => condition is { Type: "Ready", Status: "False" })?.LastTransitionTime
        ?? pod.Metadata.DeletionTimestamp - Seconds.ToTimeSpan(pod.Metadata.DeletionGracePeriodSeconds ?? 0)
        ?? pod.Metadata.CreationTimestamp
        ?? DateTimeOffset.MinValue;

    /// <summary>Null if a container still runs. Sidecars end after all others.</summary>
    private static DateTimeOffset? LastExit(Pod pod)
    {
        string[] sidecars =
        [
            .. (pod.Spec.InitContainers ?? []).Where(static container => container.RestartPolicy == "Always")
                .Select(static container => container.Name),
        ];
        DateTimeOffset?[] exits =
        [
            .. (pod.Status.InitContainerStatuses ?? []).Where(status => sidecars.Contains(status.Name))
                .Concat(pod.Status.ContainerStatuses ?? [])
                .Select(static status => status.State.Terminated?.FinishedAt),
        ];
        return exits.Contains(null) ? null : exits.Max();
    }
}
