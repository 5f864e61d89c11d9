using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>A job's outcome and its reason (kubernetes, pkg/controller/job/job_controller.go: syncJob).</summary>
/// <param name="IsSuccess">Or else a failure.</param>
/// <param name="Reason">For programs.</param>
/// <param name="Message">For people.</param>
internal sealed record JobOutcome(bool IsSuccess, string Reason, string Message)
{
    public const string Failing = "FailureTarget";
    public const string Succeeding = "SuccessCriteriaMet";

    /// <summary>Null while the job has work to do.</summary>
    public static JobOutcome? Of(Job job, JobPods pods, Moment now) =>
        Known(job.Status) ?? PolicyOf(job, pods) ?? LimitOf(job, pods) ?? DeadlineOf(job, now)
        ?? IndexesOf(job, pods) ?? SuccessPolicyOf(job, pods) ?? CompletionOf(job, pods);

    /// <summary>
    /// When the deadline passes; null if the job has none, or does not run. One that is being resumed may still have
    /// the start time from before its suspension.
    /// </summary>
    public static TimeSpan? UntilDeadline(Job job, Moment now) =>
        job.Spec is { Suspend: not true, ActiveDeadlineSeconds: { } seconds } && job.Status.StartTime is { } start
        && !JobProgress.IsSuspended(job.Status)
            ? Seconds.ToTimeSpan(seconds) - now.Since(start)
            : null;

    /// <summary>The outcome already recorded in the status, which is final.</summary>
    public static JobOutcome? Known(JobStatus status) =>
        status.Conditions?.Find(static condition =>
            condition is { Type: Failing or Succeeding, Status: "True" }) is { } condition
            ? new JobOutcome(condition.Type == Succeeding, condition.Reason, condition.Message)
            : null;

    private static JobOutcome? PolicyOf(Job job, JobPods pods) => pods.All
        .Where(static pod => pod.Status.Phase == "Failed")
        .Select(pod => PodFailureRules.Match(job.Spec.PodFailurePolicy, pod))
        .Where(static match => match.Action == PodFailureRules.FailJob)
        .Select(static match => new JobOutcome(false, "PodFailurePolicy", match.Reason))
        .FirstOrDefault();

    private static JobOutcome? LimitOf(Job job, JobPods pods)
    {
        int limit = job.Spec.BackoffLimit ?? int.MaxValue;
        int restarts = job.Spec.Template.Spec.RestartPolicy == "OnFailure" ? pods.Active.Sum(RestartsOf) : 0;
        return pods.Failed > limit || (restarts > 0 && restarts >= limit)
            ? new JobOutcome(false, "BackoffLimitExceeded", "Job has reached the specified backoff limit")
            : null;
    }

    private static JobOutcome? DeadlineOf(Job job, Moment now) => UntilDeadline(job, now) <= TimeSpan.Zero
        ? new JobOutcome(false, "DeadlineExceeded", "Job was active longer than specified deadline")
        : null;

    /// <summary>Without a maximum, all other indexes still get their chance.</summary>
    private static JobOutcome? IndexesOf(Job job, JobPods pods)
    {
        int failed = pods.Failures?.Failed.Count ?? 0;
        return failed > job.Spec.MaxFailedIndexes
            ? new JobOutcome(
                false, "MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes")
            : failed > 0 && failed + pods.Indexes.Count >= job.Spec.Completions
                ? new JobOutcome(false, "FailedIndexes", "Job has failed indexes")
                : null;
    }

    /// <summary>The success policy may be met by some of the indexes. The other pods are then terminated.</summary>
    private static JobOutcome? SuccessPolicyOf(Job job, JobPods pods) =>
        SuccessRules.Match(job, pods.Indexes) is >= 0 and var index
            ? new JobOutcome(true, "SuccessPolicy", $"Matched rules at index {index}")
            : null;

    /// <summary>Without a number of completions, one success is enough, and pods that still run may finish.</summary>
    private static JobOutcome? CompletionOf(Job job, JobPods pods) =>
        pods.Active.Count == 0
            && (job.Spec.Completions is { } wanted ? pods.Succeeded >= wanted : pods.Succeeded > 0)
            ? new JobOutcome(true, "CompletionsReached", "Reached expected number of succeeded pods")
            : null;

    private static int RestartsOf(Pod pod) =>
        (pod.Status.InitContainerStatuses ?? []).Concat(pod.Status.ContainerStatuses ?? [])
        .Sum(static container => container.RestartCount);
}
