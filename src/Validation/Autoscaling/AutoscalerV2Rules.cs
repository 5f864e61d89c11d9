using Keelson.Objects.AutoscalingV2;

namespace Keelson.Validation.Autoscaling;

/// <summary>kubernetes, pkg/apis/autoscaling/validation: ValidateHorizontalPodAutoscaler.</summary>
internal sealed class AutoscalerV2Rules : RulesOf<HorizontalPodAutoscaler>
{
    private const int PeriodSecondsMax = 1800;
    private const int WindowSecondsMax = 3600;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(HorizontalPodAutoscaler value, FieldFaults errors) =>
        CheckSpec(value.Spec, null, errors);

    protected override void CheckChange(
        HorizontalPodAutoscaler value, HorizontalPodAutoscaler before, FieldFaults errors)
    {
        int start = errors.Count;
        CheckSpec(value.Spec, before.Spec.ScaleTargetRef, errors);
        CheckRest(value, start, errors);
    }

    private static void CheckSpec(
        HorizontalPodAutoscalerSpec spec, CrossVersionObjectReference? before, FieldFaults errors)
    {
        FieldPath target = FieldPath.Of("spec", "scaleTargetRef");
        ScaleTargetRules.CheckBounds(spec.MinReplicas, spec.MaxReplicas, errors);
        ScaleTargetRules.CheckReference(spec.ScaleTargetRef.Kind, spec.ScaleTargetRef.Name, target, errors);
        if (spec.ScaleTargetRef.ApiVersion != before?.ApiVersion || spec.ScaleTargetRef.Kind != before?.Kind)
        {
            ScaleTargetRules.CheckTarget(spec.ScaleTargetRef.Kind, spec.ScaleTargetRef.ApiVersion, target, errors);
        }

        for (int index = 0; index < (spec.Metrics?.Count ?? 0); index++)
        {
            MetricRules.Check(spec.Metrics![index], Spec.Child("metrics").At(index), errors);
        }

        if (spec.MinReplicas == 0 && spec.Metrics?.Exists(static metric =>
            metric.Type is "Object" or "External") != true)
        {
            errors.Forbidden(
                Spec.Child("metrics"),
                "must specify at least one Object or External metric to support scaling to zero replicas");
        }

        FieldPath behavior = Spec.Child("behavior");
        CheckScaling(spec.Behavior?.ScaleUp, behavior.Child("scaleUp"), errors);
        CheckScaling(spec.Behavior?.ScaleDown, behavior.Child("scaleDown"), errors);
    }

    protected override void CheckStatusChange(
        HorizontalPodAutoscaler value, HorizontalPodAutoscaler before, FieldFaults errors) =>
        ReplicaStatusRules.CheckCounts(
            [("currentReplicas", value.Status.CurrentReplicas), ("desiredReplicas", value.Status.DesiredReplicas)],
            errors);

    private static void CheckScaling(HPAScalingRules? rules, FieldPath field, FieldFaults errors)
    {
        if (rules is null)
        {
            return;
        }

        FieldPath window = field.Child("stabilizationWindowSeconds");
        if (rules.StabilizationWindowSeconds < 0)
        {
            errors.Invalid(window, rules.StabilizationWindowSeconds, "must be greater than or equal to zero");
        }
        else if (rules.StabilizationWindowSeconds > WindowSecondsMax)
        {
            errors.Invalid(
                window, rules.StabilizationWindowSeconds, $"must be less than or equal to {WindowSecondsMax}");
        }

        if (rules.Policies is not { Count: > 0 })
        {
            errors.Required(field.Child("policies"), "must specify at least one Policy");
        }

        for (int index = 0; index < (rules.Policies?.Count ?? 0); index++)
        {
            CheckPolicy(rules.Policies![index], field.Child("policies").At(index), errors);
        }

        if (rules.Tolerance is { } tolerance && tolerance < default(Quantity))
        {
            errors.Invalid(field.Child("tolerance"), tolerance, "must be greater than or equal to 0");
        }
    }

    private static void CheckPolicy(HPAScalingPolicy policy, FieldPath field, FieldFaults errors)
    {
        if (policy.Type is not ("Percent" or "Pods"))
        {
            errors.NotSupported(field.Child("type"), policy.Type, "Percent", "Pods");
        }

        if (policy.Value <= 0)
        {
            errors.Invalid(field.Child("value"), policy.Value, "must be greater than zero");
        }

        FieldPath period = field.Child("periodSeconds");
        if (policy.PeriodSeconds <= 0)
        {
            errors.Invalid(period, policy.PeriodSeconds, "must be greater than zero");
        }
        else if (policy.PeriodSeconds > PeriodSecondsMax)
        {
            errors.Invalid(period, policy.PeriodSeconds, $"must be less than or equal to {PeriodSecondsMax}");
        }
    }
}
