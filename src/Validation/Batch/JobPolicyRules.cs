using Keelson.Objects.BatchV1;

namespace Keelson.Validation.Batch;

/// <summary>
/// Rules that end a job before all of its pods have finished (kubernetes, pkg/apis/batch/validation:
/// validatePodFailurePolicy, validateSuccessPolicy).
/// </summary>
internal static class JobPolicyRules
{
    private const int RulesMax = 20;
    private const int ExitCodesMax = 255;
    private const int IndexesLengthMax = 64 * 1024;

    public static void Check(JobSpec spec, FieldPath field, FieldFaults errors)
    {
        if (spec.PodFailurePolicy is { } failure)
        {
            FieldPath rules = field.Child("podFailurePolicy").Child("rules");
            CheckCount(failure.Rules, rules, errors);
            HashSet<string> containers =
            [
                .. (spec.Template.Spec.Containers ?? []).Select(static container => container.Name),
                .. (spec.Template.Spec.InitContainers ?? []).Select(static container => container.Name),
            ];
            for (int index = 0; index < (failure.Rules?.Count ?? 0); index++)
            {
                CheckFailure(failure.Rules![index], spec, containers, rules.At(index), errors);
            }
        }

        if (spec is { SuccessPolicy: { } policy, CompletionMode: not "Indexed" })
        {
            errors.Invalid(
                field.Child("successPolicy"),
                FieldValue.Of(policy, SuccessPolicy.WriteJson),
                "requires indexed completion mode");
        }
        else if (spec.SuccessPolicy is { } success)
        {
            FieldPath rules = field.Child("successPolicy").Child("rules");
            if (success.Rules is not { Count: > 0 })
            {
                errors.Required(rules, "at least one rules must be specified when the successPolicy is specified");
            }

            CheckCount(success.Rules, rules, errors);
            for (int index = 0; index < (success.Rules?.Count ?? 0); index++)
            {
                CheckSuccess(success.Rules![index], spec.Completions ?? 0, rules.At(index), errors);
            }
        }

        CheckReplacement(spec, field.Child("podReplacementPolicy"), errors);
    }

    /// <summary>A failure policy can only be applied to terminated pods, so replacements must wait for that.</summary>
    private static void CheckReplacement(JobSpec spec, FieldPath field, FieldFaults errors)
    {
        string[] policies = spec.PodFailurePolicy is null ? ["Failed", "TerminatingOrFailed"] : ["Failed"];
        if (spec.PodReplacementPolicy is { } policy && !policies.Contains(policy))
        {
            errors.NotSupported(field, policy, policies);
        }
    }

    private static void CheckCount<T>(List<T>? rules, FieldPath field, FieldFaults errors)
    {
        if (rules?.Count > RulesMax)
        {
            errors.TooMany(field, rules.Count, RulesMax);
        }
    }

    private static void CheckFailure(
        PodFailurePolicyRule rule, JobSpec spec, HashSet<string> containers, FieldPath field, FieldFaults errors)
    {
        if (rule.Action.Length == 0)
        {
            errors.Required(field.Child("action"), """valid values: ["Count" "FailIndex" "FailJob" "Ignore"]""");
        }

        if (rule.Action == "FailIndex" && spec.BackoffLimitPerIndex is null)
        {
            errors.Invalid(field.Child("action"), rule.Action, "requires the backoffLimitPerIndex to be set");
        }

        if (rule.OnExitCodes is { } codes)
        {
            CheckExitCodes(codes, containers, field.Child("onExitCodes"), errors);
        }

        CheckCount(rule.OnPodConditions, field.Child("onPodConditions"), errors);
        for (int index = 0; index < (rule.OnPodConditions?.Count ?? 0); index++)
        {
            string type = rule.OnPodConditions![index].Type;
            errors.InvalidIf(
                field.Child("onPodConditions").At(index).Child("type"), type, Names.FaultsOfQualifiedName(type));
        }

        bool hasConditions = rule.OnPodConditions is { Count: > 0 };
        if (rule.OnExitCodes is not null == hasConditions)
        {
            errors.Invalid(
                field,
                FieldValue.Omitted,
                hasConditions
                    ? "specifying both OnExitCodes and OnPodConditions is not supported"
                    : "specifying one of OnExitCodes and OnPodConditions is required");
        }
    }

    private static void CheckExitCodes(
        PodFailurePolicyOnExitCodesRequirement codes,
        HashSet<string> containers,
        FieldPath field,
        FieldFaults errors)
    {
        if (codes.Operator.Length == 0)
        {
            errors.Required(field.Child("operator"), """valid values: ["In" "NotIn"]""");
        }

        if (codes.ContainerName is { } name && !containers.Contains(name))
        {
            errors.Invalid(
                field.Child("containerName"),
                name,
                "must be one of the container or initContainer names in the pod template");
        }

        FieldPath path = field.Child("values");
        List<int> values = codes.Values ?? [];
        if (values.Count == 0)
        {
            errors.Invalid(path, Write(codes.Values), "at least one value is required");
        }
        else if (values.Count > ExitCodesMax)
        {
            errors.TooMany(path, values.Count, ExitCodesMax);
        }

        HashSet<int> seen = [];
        for (int index = 0; index < values.Count; index++)
        {
            if (codes.Operator == "In" && values[index] == 0)
            {
                errors.Invalid(path.At(index), 0, "must not be 0 for the In operator");
            }

            if (!seen.Add(values[index]))
            {
                errors.Duplicate(path.At(index), values[index]);
            }
        }

        if (!values.SequenceEqual(values.Order()))
        {
            errors.Invalid(path, Write(values), "must be ordered");
        }
    }

    private static FieldValue Write(List<int>? values) =>
        FieldValue.Of(values, static (json, list) =>
            Objects.Codecs.ListCodec.WriteJson(json, list, Objects.Codecs.Int32Codec.WriteJson));

    private static void CheckSuccess(SuccessPolicyRule rule, int completions, FieldPath field, FieldFaults errors)
    {
        if (rule is { SucceededCount: null, SucceededIndexes: null })
        {
            errors.Required(field, "at least one of succeededCount or succeededIndexes must be specified");
        }

        int indexes = 0;
        if (rule.SucceededIndexes is { } text)
        {
            FieldPath path = field.Child("succeededIndexes");
            if (text.Length > IndexesLengthMax)
            {
                errors.TooLong(path, IndexesLengthMax);
            }

            if (IndexRules.Validate(text, completions, out indexes) is { } error)
            {
                errors.Invalid(path, text, $"error parsing succeededIndexes: {error}");
            }
        }

        errors.Strict.InvalidIfNegative(field.Child("succeededCount"), rule.SucceededCount);
        if (rule.SucceededCount > completions)
        {
            errors.Invalid(
                field.Child("succeededCount"),
                rule.SucceededCount,
                $"must be less than or equal to {completions} (the number of specified completions)");
        }

        if (rule.SucceededIndexes is not null && rule.SucceededCount > indexes)
        {
            errors.Invalid(
                field.Child("succeededCount"),
                rule.SucceededCount,
                $"must be less than or equal to {indexes} (the number of indexes in the specified "
                    + "succeededIndexes field)");
        }
    }
}
