using Keelson.Objects.BatchV1;

namespace Keelson.Validation.Batch;

/// <summary>
/// The status of a job (kubernetes, pkg/apis/batch/validation: ValidateJobUpdateStatus). After a change of the spec the
/// stored status may no longer fit it, so rules that depend on the spec only apply to changed fields
/// (pkg/registry/batch/job: getStatusValidationOptions).
/// </summary>
internal static class JobStatusRules
{
    private static readonly FieldPath Status = FieldPath.Of("status");

    public static void Check(Job value, Job before, FieldFaults errors)
    {
        JobStatus status = value.Status;
        ReplicaStatusRules.CheckCounts(
            [
                ("active", status.Active),
                ("succeeded", status.Succeeded),
                ("failed", status.Failed),
                ("ready", status.Ready),
                ("terminating", status.Terminating),
            ],
            errors);
        CheckUncounted(status.UncountedTerminatedPods, Status.Child("uncountedTerminatedPods"), errors);
        JobConditionRules.Check(value, before.Status, Status.Child("conditions"), errors);
        CheckTimes(status, errors);
        if (IsFinished(status))
        {
            CheckFinished(value, before.Status, errors);
        }

        JobIndexStatusRules.Check(value, before.Status, Status, errors);
        if (status.Ready > status.Active)
        {
            errors.Invalid(Status.Child("ready"), status.Ready, "cannot set more ready pods than active");
        }

        JobConditionRules.CheckChange(status, before.Status, Status.Child("conditions"), errors);
        CheckCountersChange(value, before.Status, errors);
        CheckTimesChange(value, before.Status, errors);
    }

    private static bool IsFinished(JobStatus status) =>
        JobConditionRules.Is(status, "Complete") || JobConditionRules.Is(status, "Failed");

    /// <summary>A pod must not be listed twice.</summary>
    private static void CheckUncounted(UncountedTerminatedPods? pods, FieldPath field, FieldFaults errors)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach ((string name, List<string>? ids) in
            (ReadOnlySpan<(string, List<string>?)>)[("succeeded", pods?.Succeeded), ("failed", pods?.Failed)])
        {
            for (int index = 0; index < (ids?.Count ?? 0); index++)
            {
                FieldPath path = field.Child(name).At(index);
                if (ids![index].Length == 0)
                {
                    errors.Invalid(path, "", "must not be empty");
                }
                else if (!seen.Add(ids[index]))
                {
                    errors.Duplicate(path, ids[index]);
                }
            }
        }
    }

    private static void CheckTimes(JobStatus status, FieldFaults errors)
    {
        FieldPath completion = Status.Child("completionTime");
        bool isComplete = JobConditionRules.Is(status, "Complete");
        if (status.CompletionTime is null && isComplete)
        {
            errors.Required(completion, "completionTime is required for Complete jobs");
        }
        else if (status.CompletionTime is not null && !isComplete)
        {
            errors.Invalid(
                completion,
                FieldValue.FromTime(status.CompletionTime),
                "cannot set completionTime when there is no Complete=True condition");
        }

        if (status.CompletionTime < status.StartTime)
        {
            errors.Invalid(
                completion, FieldValue.FromTime(status.CompletionTime), "must be equal to or after `startTime`");
        }
    }

    private static void CheckFinished(Job value, JobStatus before, FieldFaults errors)
    {
        JobStatus status = value.Status;
        if (status.Active > 0)
        {
            errors.Invalid(Status.Child("active"), status.Active, "active>0 is invalid for finished job");
        }

        // A suspended job without work completes without a start time.
        bool isNew = !IsFinished(before) || before.StartTime is not null;
        if (isNew && status.StartTime is null && value.Spec is not { Suspend: true, Completions: 0 })
        {
            errors.Required(Status.Child("startTime"), "startTime is required for finished job");
        }

        if (status.UncountedTerminatedPods is { Succeeded.Count: > 0 } or { Failed.Count: > 0 })
        {
            errors.Invalid(
                Status.Child("uncountedTerminatedPods"),
                FieldValue.Of(status.UncountedTerminatedPods, UncountedTerminatedPods.WriteJson),
                "must be empty for finished job");
        }

        if (status.Terminating > 0)
        {
            errors.Invalid(
                Status.Child("terminating"), status.Terminating, "terminating>0 is invalid for finished job");
        }
    }

    private static void CheckCountersChange(Job value, JobStatus before, FieldFaults errors)
    {
        JobStatus status = value.Status;
        if (status.Failed < before.Failed)
        {
            errors.Invalid(Status.Child("failed"), status.Failed, "cannot decrease the failed counter");
        }

        // After an indexed job shrank, its counters may decrease.
        bool canShrink = value.Spec.CompletionMode == "Indexed" && value.Spec.Completions == value.Spec.Parallelism;
        if (status.Succeeded < before.Succeeded && !canShrink)
        {
            errors.Invalid(Status.Child("succeeded"), status.Succeeded, "cannot decrease the succeeded counter");
        }
    }

    private static void CheckTimesChange(Job value, JobStatus before, FieldFaults errors)
    {
        JobStatus status = value.Status;
        if (status.CompletionTime is { } end && before.CompletionTime is { } oldEnd && end != oldEnd)
        {
            errors.Immutable(Status.Child("completionTime"), FieldValue.FromTime(end));
        }

        bool isResumed =
            JobConditionRules.Is(before, "Suspended") && JobConditionRules.Is(status, "Suspended", "False");
        if (before.StartTime is { } start && start != status.StartTime && value.Spec.Suspend != true && !isResumed)
        {
            RefuseStart(status.StartTime, errors);
        }
    }

    private static void RefuseStart(DateTimeOffset? start, FieldFaults errors)
    {
        FieldPath field = Status.Child("startTime");
        if (errors.Features.Has(Feature.MutableSchedulingDirectivesForSuspendedJobs))
        {
            errors.Invalid(field, FieldValue.FromTime(start), "field is immutable for unsuspended job once set");
        }
        else
        {
            errors.Required(field, "startTime cannot be removed for unsuspended job");
        }
    }
}
