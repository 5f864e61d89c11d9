using Keelson.Objects.AppsV1;

namespace Keelson.Validation.Apps;

/// <summary>
/// kubernetes, pkg/apis/apps/validation: ValidateDaemonSetSpec; pkg/registry/apps/daemonset/strategy.go.
/// </summary>
internal sealed class DaemonSetRules : RulesOf<DaemonSet>
{
    protected override void Check(DaemonSet value, FieldFaults errors)
    {
        DaemonSetSpec spec = value.Spec;
        if (spec.Selector is not null)
        {
            WorkloadRules.CheckSelector(spec.Selector, "daemonset", errors);
        }

        _ = WorkloadRules.CheckLabels(spec.Selector, spec.Template, errors);
        Pods.PodSpecRules.CheckTemplate(spec.Template, WorkloadRules.Template, errors);
        WorkloadRules.CheckAlwaysRestarts(spec.Template, "DaemonSet", errors);
        FieldPath strategy = WorkloadRules.Spec.Child("updateStrategy");
        if (spec.UpdateStrategy.Type == "RollingUpdate")
        {
            CheckUpdate(spec.UpdateStrategy.RollingUpdate, strategy.Child("rollingUpdate"), errors);
        }
        else if (spec.UpdateStrategy.Type != "OnDelete")
        {
            errors.NotSupported(
                strategy,
                FieldValue.Of(spec.UpdateStrategy, DaemonSetUpdateStrategy.WriteJson),
                "RollingUpdate",
                "OnDelete");
        }
    }

    protected override void CheckChange(DaemonSet value, DaemonSet before, FieldFaults errors)
    {
        WorkloadRules.CheckSameSelector(value.Spec.Selector, before.Spec.Selector, errors);
        CheckWhole(value, errors);
    }

    protected override void CheckStatusChange(DaemonSet value, DaemonSet before, FieldFaults errors)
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
            errors);
        ReplicaStatusRules.CheckCollisions(status.CollisionCount, before.Status.CollisionCount, errors);
    }

    /// <summary>Either the old pod stops first, or the new pod starts first.</summary>
    private static void CheckUpdate(RollingUpdateDaemonSet? update, FieldPath field, FieldFaults errors)
    {
        if (update is null)
        {
            errors.Required(field);
            return;
        }

        FieldPath unavailable = field.Child("maxUnavailable");
        FieldPath surge = field.Child("maxSurge");
        IntOrPercentRules.Check(update.MaxUnavailable, unavailable, errors);
        IntOrPercentRules.Check(update.MaxSurge, surge, errors);
        IntOrPercentRules.CheckAtMost100Percent(update.MaxUnavailable, unavailable, errors);
        IntOrPercentRules.CheckAtMost100Percent(update.MaxSurge, surge, errors);
        bool hasUnavailable = IntOrPercentRules.ValueOf(update.MaxUnavailable) != 0;
        bool hasSurge = IntOrPercentRules.ValueOf(update.MaxSurge) != 0;
        if (hasUnavailable && hasSurge)
        {
            errors.Invalid(surge, update.MaxSurge!.Value, "may not be set when maxUnavailable is non-zero");
        }
        else if (!hasUnavailable && !hasSurge)
        {
            errors.Required(unavailable, "cannot be 0 when maxSurge is 0");
        }
    }
}
