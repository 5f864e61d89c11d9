using Keelson.Objects.AppsV1;

namespace Keelson.Validation.Apps;

/// <summary>
/// kubernetes, pkg/apis/apps/validation: ValidateDeploymentSpec; pkg/registry/apps/deployment/strategy.go.
/// </summary>
internal sealed class DeploymentRules : RulesOf<Deployment>
{
    protected override void Check(Deployment value, FieldFaults faults)
    {
        DeploymentSpec spec = value.Spec;
        WorkloadRules.CheckSelector(spec.Selector, "deployment", faults);
        ReplicaSetRules.CheckTemplate(spec.Selector, spec.Template, faults);
        CheckStrategy(spec.Strategy, WorkloadRules.Spec.Child("strategy"), faults);
        if (spec.ProgressDeadlineSeconds < 0)
        {
            faults.Invalid(
                WorkloadRules.Spec.Child("progressDeadlineSeconds"),
                spec.ProgressDeadlineSeconds,
                "must be greater than or equal to 0");
        }

        if (spec.ProgressDeadlineSeconds is { } seconds && seconds <= spec.MinReadySeconds)
        {
            faults.Invalid(
                WorkloadRules.Spec.Child("progressDeadlineSeconds"),
                seconds,
                "must be greater than minReadySeconds");
        }
    }

    protected override void CheckChange(Deployment value, Deployment before, FieldFaults faults)
    {
        CheckWhole(value, faults);
        WorkloadRules.CheckSameSelector(value.Spec.Selector, before.Spec.Selector, faults);
    }

    protected override void CheckStatusChange(Deployment value, Deployment before, FieldFaults faults)
    {
        DeploymentStatus status = value.Status;
        ReplicaStatusRules.CheckCounts(
            [
                ("observedGeneration", status.ObservedGeneration),
                ("replicas", status.Replicas),
                ("updatedReplicas", status.UpdatedReplicas),
                ("readyReplicas", status.ReadyReplicas),
                ("availableReplicas", status.AvailableReplicas),
                ("unavailableReplicas", status.UnavailableReplicas),
                ("collisionCount", status.CollisionCount),
            ],
            faults);
        ReplicaStatusRules.CheckParts(
            status.Replicas,
            [
                ("updatedReplicas", status.UpdatedReplicas),
                ("readyReplicas", status.ReadyReplicas),
                ("availableReplicas", status.AvailableReplicas),
            ],
            faults);
        ReplicaStatusRules.CheckAvailable(status.AvailableReplicas, status.ReadyReplicas, "readyReplicas", faults);
        ReplicaStatusRules.CheckCollisions(status.CollisionCount, before.Status.CollisionCount, faults);
    }

    private static void CheckStrategy(DeploymentStrategy strategy, FieldPath field, FieldFaults faults)
    {
        FieldPath rolling = field.Child("rollingUpdate");
        if (strategy is { Type: "Recreate", RollingUpdate: not null })
        {
            faults.Forbidden(rolling, "may not be specified when strategy `type` is 'Recreate'");
        }

        if (strategy.Type is not ("Recreate" or "RollingUpdate"))
        {
            faults.NotSupported(
                field, FieldValue.Of(strategy, DeploymentStrategy.WriteJson), "Recreate", "RollingUpdate");
        }

        if (strategy is not { Type: "RollingUpdate", RollingUpdate: { } update })
        {
            return;
        }

        FieldPath unavailable = rolling.Child("maxUnavailable");
        IntOrPercentRules.Check(update.MaxUnavailable, unavailable, faults);
        IntOrPercentRules.Check(update.MaxSurge, rolling.Child("maxSurge"), faults);
        if (update.MaxUnavailable is { } max
            && IntOrPercentRules.ValueOf(max) == 0 && IntOrPercentRules.ValueOf(update.MaxSurge) == 0)
        {
            faults.Invalid(unavailable, max, "may not be 0 when `maxSurge` is 0");
        }

        IntOrPercentRules.CheckAtMost100Percent(update.MaxUnavailable, unavailable, faults);
    }
}
