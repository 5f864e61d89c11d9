using Keelson.Objects.AppsV1;

namespace Keelson.Validation.Apps;

/// <summary>
/// kubernetes, pkg/apis/apps/validation: ValidateDaemonSetSpec; pkg/registry/apps/daemonset/strategy.go.
/// </summary>
internal sealed class DaemonSetRules : RulesOf<DaemonSet>
{
    protected override void Check(DaemonSet value, FieldFaults faults)
    {
        DaemonSetSpec spec = value.Spec;
        if (spec.Selector is not null)
        {
            WorkloadRules.CheckSelector(spec.Selector, "daemonset", faults);
        }

        _ = WorkloadRules.CheckLabels(spec.Selector, spec.Template, faults);
        Pods.PodSpecRules.CheckTemplate(spec.Template, WorkloadRules.Template, faults);
        WorkloadRules.CheckAlwaysRestarts(spec.Template, "DaemonSet", faults);
        FieldPath strategy = WorkloadRules.Spec.Child("updateStrategy");
        if (spec.UpdateStrategy.Type == "RollingUpdate")
        {
            CheckUpdate(spec.UpdateStrategy.RollingUpdate, strategy.Child("rollingUpdate"), faults);
        }
        else if (spec.UpdateStrategy.Type != "OnDelete")
        {
            faults.NotSupported(
                strategy,
                FieldValue.Of(spec.UpdateStrategy, DaemonSetUpdateStrategy.WriteJson),
                "RollingUpdate",
                "OnDelete");
        }
    }

    protected override void CheckChange(DaemonSet value, DaemonSet before, FieldFaults faults)
    {
        WorkloadRules.CheckSameSelector(value.Spec.Selector, before.Spec.Selector, faults);
        CheckWhole(value, faults);
    }

    protected override void CheckStatusChange(DaemonSet value, DaemonSet before, FieldFaults faults)
    {
        DaemonSetStatus status = value.Status;
        ReplicaStatusRules.CheckCounts(
            [
                ("currentNumberScheduled", status.CurrentNumberScheduled),
                ("numberMisscheduled", status.NumberMisscheduled),
                ("desiredNumberScheduled", status.DesiredNumberScheduled),
                ("numberReady", status.NumberReady),
                ("observedGeneration", status.ObservedGeneration),
                ("updatedNumberScheduled", status.UpdatedNumberScheduled),
                ("numberAvailable", status.NumberAvailable),
                ("numberUnavailable", status.NumberUnavailable),
                ("collisionCount", status.CollisionCount),
            ],
            faults);
        ReplicaStatusRules.CheckCollisions(status.CollisionCount, before.Status.CollisionCount, faults);
    }

    /// <summary>Either the old pod stops first, or the new pod starts first.</summary>
    private static void CheckUpdate(RollingUpdateDaemonSet? update, FieldPath field, FieldFaults faults)
    {
        if (update is null)
        {
            faults.Required(field);
            return;
        }

        FieldPath unavailable = field.Child("maxUnavailable");
        FieldPath surge = field.Child("maxSurge");
        IntOrPercentRules.Check(update.MaxUnavailable, unavailable, faults);
        IntOrPercentRules.Check(update.MaxSurge, surge, faults);
        IntOrPercentRules.CheckAtMost100Percent(update.MaxUnavailable, unavailable, faults);
        IntOrPercentRules.CheckAtMost100Percent(update.MaxSurge, surge, faults);
        bool hasUnavailable = IntOrPercentRules.ValueOf(update.MaxUnavailable) != 0;
        bool hasSurge = IntOrPercentRules.ValueOf(update.MaxSurge) != 0;
        if (hasUnavailable && hasSurge)
        {
            faults.Invalid(surge, update.MaxSurge!.Value, "may not be set when maxUnavailable is non-zero");
        }
        else if (!hasUnavailable && !hasSurge)
        {
            faults.Required(unavailable, "cannot be 0 when maxSurge is 0");
        }
    }
}
