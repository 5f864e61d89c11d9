using Keelson.Objects.PolicyV1;

namespace Keelson.Validation.Cluster;

/// <summary>
/// kubernetes, pkg/apis/policy/validation: ValidatePodDisruptionBudgetSpec, ValidatePodDisruptionBudgetStatusUpdate.
/// </summary>
internal sealed class PodDisruptionBudgetRules : RulesOf<PodDisruptionBudget>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(PodDisruptionBudget value, FieldFaults faults)
    {
        PodDisruptionBudgetSpec spec = value.Spec;
        if (spec is { MinAvailable: not null, MaxUnavailable: not null })
        {
            faults.Invalid(
                Spec,
                FieldValue.Of(spec, PodDisruptionBudgetSpec.WriteJson),
                "minAvailable and maxUnavailable cannot be both set");
        }

        CheckIntOrPercent(spec.MinAvailable, Spec.Child("minAvailable"), faults);
        CheckIntOrPercent(spec.MaxUnavailable, Spec.Child("maxUnavailable"), faults);
        LabelRules.CheckSelector(spec.Selector, Spec.Child("selector"), faults);
    }

    protected override void CheckStatusChange(
        PodDisruptionBudget value, PodDisruptionBudget before, FieldFaults faults)
    {
        PodDisruptionBudgetStatus status = value.Status;
        FieldPath field = FieldPath.Of("status");
        ConditionRules.Check(status.Conditions ?? [], field.Child("conditions"), faults);
        CheckCount(status.DisruptionsAllowed, field.Child("disruptionsAllowed"), faults);
        CheckCount(status.CurrentHealthy, field.Child("currentHealthy"), faults);
        CheckCount(status.DesiredHealthy, field.Child("desiredHealthy"), faults);
        CheckCount(status.ExpectedPods, field.Child("expectedPods"), faults);
    }

    private static void CheckCount(int count, FieldPath field, FieldFaults faults)
    {
        if (count < 0)
        {
            faults.Invalid(field, count, "must be greater than or equal to 0");
        }
    }

    private static void CheckIntOrPercent(IntOrString? share, FieldPath field, FieldFaults faults)
    {
        IntOrPercentRules.Check(share, field, faults);
        IntOrPercentRules.CheckAtMost100Percent(share, field, faults);
    }
}
