using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.Jobs;

/// <summary>
/// Computes a job's status (kubernetes, pkg/controller/job/job_controller.go: syncJob, enactJobFinished).
/// </summary>
internal static class JobProgress
{
    private const string Suspended = "Suspended";

    public static bool IsFinished(JobStatus status) => Has(status, "Complete", "True") || Has(status, "Failed", "True");

    public static bool IsSuspended(JobStatus status) => Has(status, Suspended, "True");

    /// <summary>
    /// The next status, and the event that reports the change; the event is null if there is nothing new.
    /// </summary>
    /// <param name="job">The job with its present status.</param>
    /// <param name="outcome">Null while the job has work to do.</param>
    public static (JobStatus Status, PlannedEvent? News) Of(
        Job job, JobPods pods, JobOutcome? outcome, DateTimeOffset now)
    {
        JobStatus status = job.Status.Clone();
        status.Active = pods.Active.Count;
        status.Ready = pods.Active.Count(Pods.PodStates.IsReady);
        status.Terminating = pods.Terminating.Count;
        status.Succeeded = pods.SucceededInStatus;
        status.Failed = pods.FailedInStatus;
        status.CompletedIndexes = CompletionIndexes.Write(pods.Indexes);
        status.FailedIndexes = pods.Failures is { } failures ? CompletionIndexes.Write(failures.Failed) : null;
        status.UncountedTerminatedPods = pods.Uncounted;
        status.StartTime ??= job.Spec.Suspend == true ? null : now;
        return (status, outcome is not null ? End(job, pods, status, outcome, now) : Suspend(job, status, now));
    }

    /// <summary>
    /// The outcome is recorded first. The job finishes once all its pods have terminated and been counted.
    /// </summary>
    private static PlannedEvent? End(
        Job job, JobPods pods, JobStatus status, JobOutcome outcome, DateTimeOffset now)
    {
        (string, string) why = (outcome.Reason, outcome.Message);
        Set(status, outcome.IsSuccess ? JobOutcome.Succeeding : JobOutcome.Failing, "True", why, now);
        bool isOver = status is { Active: 0, Terminating: 0 } && pods.AreCounted;
        if (!isOver)
        {
            return null;
        }

        Set(status, outcome.IsSuccess ? "Complete" : "Failed", "True", why, now);
        // The last pod can end just after a suspension removed this time, which a finished job must have.
        status.StartTime ??= job.Spec.Completions == 0 ? null : now;
        status.CompletionTime = outcome.IsSuccess ? now : null;
        return outcome.IsSuccess
            ? PlannedEvent.Normal(job, "Completed", "Job completed")
            : PlannedEvent.Warning(job, outcome.Reason, outcome.Message);
    }

    private static PlannedEvent? Suspend(Job job, JobStatus status, DateTimeOffset now)
    {
        if (job.Spec.Suspend == true && !IsSuspended(status))
        {
            Set(status, Suspended, "True", ("JobSuspended", "Job suspended"), now);
            return PlannedEvent.Normal(job, Suspended, "Job suspended");
        }

        if (job.Spec.Suspend != true && IsSuspended(status))
        {
            Set(status, Suspended, "False", ("JobResumed", "Job resumed"), now);
            // The deadline counts from here.
            status.StartTime = now;
            return PlannedEvent.Normal(job, "Resumed", "Job resumed");
        }

        return null;
    }

    private static bool Has(JobStatus status, string type, string value) =>
        status.Conditions?.Exists(condition => condition.Type == type && condition.Status == value) == true;

    private static void Set(
        JobStatus status, string type, string value, (string Reason, string Message) why, DateTimeOffset now)
    {
        if (!Has(status, type, value))
        {
            (status.Conditions ??= []).RemoveAll(condition => condition.Type == type);
            status.Conditions.Add(new JobCondition
            {
                Type = type,
                Status = value,
                Reason = why.Reason,
                Message = why.Message,
                LastProbeTime = now,
                LastTransitionTime = now,
            });
        }
    }
}
