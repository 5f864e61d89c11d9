using Keelson.Objects.AutoscalingV1;

namespace Keelson.Validation.Autoscaling;

/// <summary>
/// kubernetes, pkg/apis/autoscaling/validation: ValidateHorizontalPodAutoscaler, for the fields of version 1.
/// </summary>
internal sealed class AutoscalerV1Rules : RulesOf<HorizontalPodAutoscaler>
{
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

        if (spec.TargetCPUUtilizationPercentage < 1)
        {
            // Upstream validates version 2 and reports its path.
            errors.Invalid(
                FieldPath.Of("spec", "metrics").At(0).Child("resource").Child("target").Child("averageUtilization"),
                spec.TargetCPUUtilizationPercentage,
                "must be greater than 0");
        }
    }
}
