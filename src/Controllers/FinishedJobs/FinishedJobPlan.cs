using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.FinishedJobs;

/// <summary>
/// Deletes jobs when they have been over for as long as they say (kubernetes,
/// pkg/controller/ttlafterfinished/ttlafterfinished_controller.go).
/// </summary>
internal static class FinishedJobPlan
{
    public static Plan Of(Job job, Moment now)
    {
        DateTimeOffset? end = job.Status.Conditions?.Find(static condition =>
            condition is { Type: "Complete" or "Failed", Status: "True" })?.LastTransitionTime;
        if (job.Metadata.DeletionTimestamp is not null || job.Spec.TtlSecondsAfterFinished is not { } seconds
            || end is not { } finished)
        {
            return Plan.Nothing;
        }

        TimeSpan left = TimeSpan.FromSeconds(seconds) - now.Since(finished);
        // The time may have been changed in the meantime, so that an update in between must prevent the deletion.
        return left > TimeSpan.Zero
            ? new Plan { RequeueAfter = left }
            : new Plan { Writes = [new Write.Delete(job) { Propagation = "Foreground", IsOfThisVersion = true }] };
    }
}
