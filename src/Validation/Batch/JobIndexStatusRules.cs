using Keelson.Objects.BatchV1;

namespace Keelson.Validation.Batch;

/// <summary>
/// Succeeded and failed indexes of a job (kubernetes, pkg/apis/batch/validation: validateJobStatus). The number of
/// indexes can shrink, so only changed lists are checked against it.
/// </summary>
internal static class JobIndexStatusRules
{
    public static void Check(Job value, JobStatus before, FieldPath status, FieldFaults errors)
    {
        string completed = value.Status.CompletedIndexes;
        string? failed = value.Status.FailedIndexes;
        FieldPath completedField = status.Child("completedIndexes");
        FieldPath failedField = status.Child("failedIndexes");
        bool hasCompleted = completed != before.CompletedIndexes;
        bool hasFailed = failed is not null && failed != before.FailedIndexes;
        int? completions = value.Spec.Completions;
        if (hasCompleted)
        {
            CheckForm("completedIndexes", completed);
        }

        if (hasFailed && value.Spec.BackoffLimitPerIndex is not null)
        {
            CheckForm("failedIndexes", failed!);
        }

        if (hasCompleted && completed.Length > 0 && value.Spec.CompletionMode != "Indexed")
        {
            errors.Invalid(
                completedField, completed, "cannot set non-empty completedIndexes when non-indexed completion mode");
        }

        if (hasFailed && value.Spec.BackoffLimitPerIndex is null)
        {
            errors.Invalid(
                failedField, failed, "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
        }

        if ((hasCompleted || hasFailed) && failed is not null && completions is not null
            && IndexRules.FirstCommon(completed, failed, completions.Value) is { } index)
        {
            errors.Invalid(failedField, failed, $"failedIndexes and completedIndexes overlap at index: {index}");
        }

        void CheckForm(string name, string indexes)
        {
            if (completions is { } count && IndexRules.Validate(indexes, count, out _) is { } error)
            {
                errors.Invalid(status.Child(name), indexes, $"error parsing {name}: {error}");
            }
        }
    }
}
