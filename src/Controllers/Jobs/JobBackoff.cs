using Keelson.Base;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>Failures in a row delay the next pod (kubernetes, pkg/controller/job/backoff_utils.go).</summary>
internal static class JobBackoff
{
    private static readonly ExponentialBackoff Backoff = new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(10));

    /// <summary>The remaining backoff of a job without per-index limits; zero if a pod may start now.</summary>
    public static TimeSpan Remaining(IEnumerable<Pod> pods, Moment now)
    {
        Pod[] ended = [.. pods.Where(static pod => PodStates.HasEnded(pod) && !IsUnwanted(pod))];
        DateTimeOffset success = ended.Where(static pod => pod.Status.Phase == "Succeeded")
            .Select(PodFailureTimes.TimeOf).DefaultIfEmpty(DateTimeOffset.MinValue).Max();
        DateTimeOffset[] failures =
        [
            .. ended.Where(static pod => pod.Status.Phase == "Failed").Select(PodFailureTimes.TimeOf)
                .Where(end => end > success),
        ];
        return failures.Length == 0 ? TimeSpan.Zero : Remaining(failures.Length, failures.Max(), now);
    }

    /// <param name="failures">In a row; at least one.</param>
    /// <param name="last">When the last one was.</param>
    public static TimeSpan Remaining(int failures, DateTimeOffset last, Moment now)
    {
        TimeSpan left = Backoff.AfterFailures(failures) - now.Since(last);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <summary>The job itself deleted the pod, so it does not count towards the backoff.</summary>
    private static bool IsUnwanted(Pod pod) => pod.Metadata.DeletionTimestamp is not null && !JobPods.IsHeld(pod);
}
