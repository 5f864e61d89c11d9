using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Jobs;

/// <summary>Runs pods until enough of them have succeeded, or too many have failed.</summary>
internal static class JobPlan
{
    /// <param name="candidates">At least its pods, and the orphans that it selects.</param>
    /// <param name="isNamespaceEnding">The job's namespace is being deleted.</param>
    public static Plan Of(Job job, IEnumerable<Pod> candidates, Moment now, bool isNamespaceEnding = false)
    {
        if (JobProgress.IsFinished(job.Status))
        {
            return Release(candidates.Where(pod => OwnerReferences.IsControlledBy(pod, job)));
        }

        ControllerRefManager<Pod> claims = ControllerRefManager<Pod>.Of(
            job, LabelSelectors.Read(job.Spec.Selector ?? new()), candidates, JobPods.Finalizer);
        var pods = new JobPods(job, claims.Kept, isFailing: false, isNamespaceEnding);
        JobOutcome? outcome = JobOutcome.Of(job, pods, now);
        if (outcome is { IsSuccess: false })
        {
            pods = new JobPods(job, claims.Kept, isFailing: true, isNamespaceEnding);
        }

        // Pods that a job no longer needs do not count as failed, however they end.
        IEnumerable<Pod> spared =
            outcome is { IsSuccess: true } || job.Metadata.DeletionTimestamp is not null ? pods.Undecided : [];
        (JobStatus status, PlannedEvent? planned) = JobProgress.Of(job, pods, outcome, now);
        (IEnumerable<Write> changes, TimeSpan? again) =
            job.Metadata.DeletionTimestamp is not null ? ([], null)
            : outcome is not null ? (pods.Active.Select(pod => PodWrites.Delete(job, pod)), null)
            : JobWork.Next(job, pods, now);
        Plan PlanFor(JobStatus next) => new()
        {
            // The outcome must be stored before the pods that caused it are released. They are released even if a new
            // pod is refused (kubernetes, pkg/controller/job/job_controller.go: syncJob).
            Writes =
            [
                .. claims.Writes, .. WriteStatus(job, next, planned), .. spared.Select(JobPods.Release), .. changes,
                .. pods.Countable.Select(JobPods.Release),
            ],
            RequeueAfter = outcome is null ? new[] { again, JobOutcome.UntilDeadline(job, now) }.Min() : null,
        };
        bool isSuspension = JobProgress.IsSuspended(status) && !JobProgress.IsSuspended(job.Status);
        return isSuspension && status.StartTime is not null ? SuspendStarted(status, PlanFor) : PlanFor(status);
    }

    /// <summary>For pods that nobody has to count any more, because their job has ended or is gone.</summary>
    public static Plan Release(IEnumerable<Pod> pods) =>
        new() { Writes = [.. pods.Where(JobPods.IsHeld).Select(JobPods.Release)] };

    /// <summary>
    /// From 1.36 on, a suspension removes the start time (kubernetes, pkg/features:
    /// MutableSchedulingDirectivesForSuspendedJobs). If the version is refused, the time stays and the pods still stop.
    /// </summary>
    private static Plan SuspendStarted(JobStatus status, Func<JobStatus, Plan> planFor)
    {
        JobStatus unstarted = status.Clone();
        unstarted.StartTime = null;
        return new Plan
        {
            Query = new ServerQuery.Features(features => planFor(
                features?.Has(Feature.MutableSchedulingDirectivesForSuspendedJobs) == true ? unstarted : status)),
            WhenRefused = _ => planFor(status),
        };
    }

    private static IEnumerable<Write> WriteStatus(Job job, JobStatus status, PlannedEvent? planned)
    {
        if (status.DeepEquals(job.Status))
        {
            return [];
        }

        Job copy = job.Clone();
        copy.Status = status;
        return [new Write.UpdateStatus(copy) { Done = planned }];
    }
}
