using Keelson.Objects.BatchV1;

namespace Keelson.Validation.Batch;

/// <summary>
/// The spec of jobs and of the job templates in CronJobs (kubernetes, pkg/apis/batch/validation: validateJobSpec).
/// </summary>
internal static class JobSpecRules
{
    private const int IndexesMax = 100_000;
    private const int ManyIndexesMax = 10_000;
    private const int ManagerLengthMax = 63;
    private const string NeedsIndexes = "requires indexed completion mode";

    public static void Check(JobSpec spec, FieldPath field, FieldFaults errors)
    {
        // An error below would hide the one that the field's description gives.
        errors.InvalidIfNegative(field.Child("completions"), spec.Completions);
        errors.InvalidIfNegative(field.Child("backoffLimitPerIndex"), spec.BackoffLimitPerIndex);
        errors.InvalidIfNegative(field.Child("maxFailedIndexes"), spec.MaxFailedIndexes);

        if (spec is { MaxFailedIndexes: not null, BackoffLimitPerIndex: null })
        {
            errors.Required(field.Child("backoffLimitPerIndex"), "when maxFailedIndexes is specified");
        }

        if (spec.ManagedBy is { } manager)
        {
            errors.RequireDomainPath(field.Child("managedBy"), manager);
            errors.LimitLength(field.Child("managedBy"), manager, ManagerLengthMax);
        }

        if (spec.CompletionMode == "Indexed")
        {
            CheckIndexed(spec, field, errors);
        }
        else if (spec.CompletionMode is null or "NonIndexed")
        {
            CheckNonIndexed(spec, field, errors);
        }
        else
        {
            errors.NotSupported(field.Child("completionMode"), spec.CompletionMode, "NonIndexed", "Indexed");
        }

        JobPolicyRules.Check(spec, field, errors);
        Pods.PodSpecRules.CheckTemplate(spec.Template, field.Child("template"), errors);
        CheckRestart(spec, field.Child("template").Child("spec").Child("restartPolicy"), errors);
    }

    private static void CheckIndexed(JobSpec spec, FieldPath field, FieldFaults errors)
    {
        if (spec.Completions is null)
        {
            errors.Required(field.Child("completions"), "when completion mode is Indexed");
        }

        if (spec.Parallelism > IndexesMax)
        {
            errors.Invalid(
                field.Child("parallelism"),
                spec.Parallelism,
                $"must be less than or equal to {IndexesMax} when completion mode is Indexed");
        }

        if (spec.MaxFailedIndexes > spec.Completions)
        {
            errors.Invalid(
                field.Child("maxFailedIndexes"),
                spec.MaxFailedIndexes,
                "must be less than or equal to completions");
        }

        if (spec.MaxFailedIndexes > IndexesMax)
        {
            errors.Invalid(
                field.Child("maxFailedIndexes"),
                spec.MaxFailedIndexes,
                $"must be less than or equal to {IndexesMax}");
        }

        if (spec is { Completions: > IndexesMax, BackoffLimitPerIndex: not null })
        {
            CheckIndexLimits(spec, field, errors);
        }
    }

    /// <summary>The status lists failed indexes, so their number is limited.</summary>
    private static void CheckIndexLimits(JobSpec spec, FieldPath field, FieldFaults errors)
    {
        string detail = $"must be less than or equal to {ManyIndexesMax} when completions are above {IndexesMax} and "
            + "used with backoff limit per index";
        if (spec.MaxFailedIndexes is null)
        {
            errors.Required(
                field.Child("maxFailedIndexes"), $"must be specified when completions is above {IndexesMax}");
        }

        if (spec.Parallelism > ManyIndexesMax)
        {
            errors.Invalid(field.Child("parallelism"), spec.Parallelism, detail);
        }

        if (spec.MaxFailedIndexes > ManyIndexesMax)
        {
            errors.Invalid(field.Child("maxFailedIndexes"), spec.MaxFailedIndexes, detail);
        }
    }

    private static void CheckNonIndexed(JobSpec spec, FieldPath field, FieldFaults errors)
    {
        if (spec.BackoffLimitPerIndex is { } limit)
        {
            errors.Invalid(field.Child("backoffLimitPerIndex"), limit, NeedsIndexes);
        }

        if (spec.MaxFailedIndexes is { } max)
        {
            errors.Invalid(field.Child("maxFailedIndexes"), max, NeedsIndexes);
        }
    }

    /// <summary>The pods of a job must terminate.</summary>
    private static void CheckRestart(JobSpec spec, FieldPath field, FieldFaults errors)
    {
        string policy = spec.Template.Spec.RestartPolicy;
        if (policy is "Always" or "")
        {
            errors.Required(field, "valid values: \"OnFailure\", \"Never\"");
        }
        else if (policy is not ("OnFailure" or "Never"))
        {
            errors.NotSupported(field, policy, "OnFailure", "Never");
        }
        else if (spec.PodFailurePolicy is not null && policy != "Never")
        {
            errors.Invalid(field, policy, "only \"Never\" is supported when podFailurePolicy is specified");
        }
    }
}
