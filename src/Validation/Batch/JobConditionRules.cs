using Keelson.Objects.BatchV1;

namespace Keelson.Validation.Batch;

/// <summary>
/// Valid combinations and transitions of job conditions (kubernetes, pkg/apis/batch/validation: validateJobStatus,
/// ValidateJobStatusUpdate).
/// </summary>
internal static class JobConditionRules
{
    public static bool Is(JobStatus status, string type, string expected = "True") =>
        status.Conditions?.Exists(condition => condition.Type == type && condition.Status == expected) == true;

    public static void Check(Job value, JobStatus before, FieldPath field, FieldFaults errors)
    {
        bool isComplete = Is(value.Status, "Complete");
        bool isFailed = Is(value.Status, "Failed");
        bool willFail = Is(value.Status, "FailureTarget");
        bool isCriteriaMet = Is(value.Status, "SuccessCriteriaMet");
        // Upstream looks at the failed indexes here, not at the other condition.
        bool isFailureNew = !Is(before, "Failed") || value.Status.FailedIndexes != before.FailedIndexes;
        InvalidIf(
            [
                (isComplete && isFailed, "cannot set Complete=True and Failed=true conditions"),
                (isComplete && willFail, "cannot set Complete=True and FailureTarget=true conditions"),
                (isFailed && !willFail && isFailureNew,
                    "cannot set Failed=True condition without the FailureTarget=true condition"),
                (isComplete && !isCriteriaMet,
                    "cannot set Complete=True condition without the SuccessCriteriaMet=true condition"),
                (isCriteriaMet && isFailed, "cannot set SuccessCriteriaMet=True and Failed=true conditions"),
                (isCriteriaMet && willFail, "cannot set SuccessCriteriaMet=True and FailureTarget=true conditions"),
                (isComplete && !isCriteriaMet && value.Spec.SuccessPolicy is not null,
                    "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True"),
            ],
            field,
            errors);
    }

    /// <summary>These conditions can never be removed.</summary>
    public static void CheckChange(JobStatus status, JobStatus before, FieldPath field, FieldFaults errors)
    {
        InvalidIf(
            [
                (IsDisabled("Failed"), "cannot disable the terminal Failed=True condition"),
                (IsDisabled("Complete"), "cannot disable the terminal Complete=True condition"),
                (IsDisabled("FailureTarget"), "cannot disable the terminal FailureTarget=True condition"),
                (IsDisabled("SuccessCriteriaMet"), "cannot disable the SuccessCriteriaMet=True condition"),
            ],
            field,
            errors);

        bool IsDisabled(string type) => Is(before, type) && !Is(status, type);
    }

    private static void InvalidIf(
        ReadOnlySpan<(bool IsError, string Detail)> rules, FieldPath field, FieldFaults errors)
    {
        foreach ((bool isError, string detail) in rules)
        {
            if (isError)
            {
                errors.Invalid(field, FieldValue.Omitted, detail);
            }
        }
    }
}
