using Keelson.Objects.PolicyV1;

namespace Keelson.Validation.Cluster;

/// <summary>
/// kubernetes, pkg/apis/policy/validation: ValidatePodDisruptionBudgetSpec, ValidatePodDisruptionBudgetStatusUpdate.
/// </summary>
internal sealed class PodDisruptionBudgetRules : RulesOf<PodDisruptionBudget>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(PodDisruptionBudget value, FieldFaults errors)
    {
        PodDisruptionBudgetSpec spec = value.Spec;
        if (spec is { MinAvailable: not null, MaxUnavailable: not null })
        {
            errors.Invalid(
                Spec,
                FieldValue.Of(spec, PodDisruptionBudgetSpec.WriteJson),
                "minAvailable and maxUnavailable cannot be both set");
        }

        CheckIntOrPercent(spec.MinAvailable, Spec.Child("minAvailable"), errors);
        CheckIntOrPercent(spec.MaxUnavailable, Spec.Child("maxUnavailable"), errors);
        LabelRules.CheckSelector(spec.Selector, Spec.Child("selector"), errors);
    }

    protected override void CheckStatusChange(
        PodDisruptionBudget value, PodDisruptionBudget before, FieldFaults errors)
    {
        PodDisruptionBudgetStatus status = value.Status;
        FieldPath field = FieldPath.Of("status");
        ConditionRules.Check(status.Conditions ?? [], field.Child("conditions"), errors);
        errors.InvalidIfNegative(field.Child("disruptionsAllowed"), status.DisruptionsAllowed);
        errors.InvalidIfNegative(field.Child("currentHealthy"), status.CurrentHealthy);
        errors.InvalidIfNegative(field.Child("desiredHealthy"), status.DesiredHealthy);
        errors.InvalidIfNegative(field.Child("expectedPods"), status.ExpectedPods);
    }

    private static void CheckIntOrPercent(IntOrString? share, FieldPath field, FieldFaults errors)
    {
        IntOrPercentRules.Check(share, field, errors);
        IntOrPercentRules.CheckAtMost100Percent(share, field, errors);
    }
}
