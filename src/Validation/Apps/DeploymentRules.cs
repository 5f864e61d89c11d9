using Keelson.Objects.AppsV1;

namespace Keelson.Validation.Apps;

/// <summary>
/// kubernetes, pkg/apis/apps/validation: ValidateDeploymentSpec; pkg/registry/apps/deployment/strategy.go.
/// </summary>
internal sealed class DeploymentRules : RulesOf<Deployment>
{
    protected override void Check(Deployment value, FieldFaults errors)
    {
        DeploymentSpec spec = value.Spec;
        WorkloadRules.CheckSelector(spec.Selector, "deployment", errors);
        ReplicaSetRules.CheckTemplate(spec.Selector, spec.Template, errors);
        CheckStrategy(spec.Strategy, WorkloadRules.Spec.Child("strategy"), errors);
        CheckRollback(value.Metadata.Annotations?.GetValueOrDefault(WellKnown.RollbackToAnnotation), errors.Strict);
        errors.InvalidIfNegative(WorkloadRules.Spec.Child("progressDeadlineSeconds"), spec.ProgressDeadlineSeconds);
        if (spec.ProgressDeadlineSeconds is { } seconds && seconds <= spec.MinReadySeconds)
        {
            errors.Invalid(
                WorkloadRules.Spec.Child("progressDeadlineSeconds"),
                seconds,
                "must be greater than minReadySeconds");
        }
    }

    protected override void CheckChange(Deployment value, Deployment before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        WorkloadRules.CheckSameSelector(value.Spec.Selector, before.Spec.Selector, errors);
    }

    protected override void CheckStatusChange(Deployment value, Deployment before, FieldFaults errors)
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
            errors);
        ReplicaStatusRules.CheckParts(
            status.Replicas,
            [
                ("updatedReplicas", status.UpdatedReplicas),
                ("readyReplicas", status.ReadyReplicas),
                ("availableReplicas", status.AvailableReplicas),
            ],
            errors);
        ReplicaStatusRules.CheckAvailable(status.AvailableReplicas, status.ReadyReplicas, "readyReplicas", errors);
        ReplicaStatusRules.CheckCollisions(status.CollisionCount, before.Status.CollisionCount, errors);
    }

    /// <summary>The annotation stands for a field of the beta versions.</summary>
    private static void CheckRollback(string? revision, FieldFaults errors)
    {
        if (string.IsNullOrEmpty(revision))
        {
            return;
        }

        FieldPath field = FieldPath.Of("spec", "rollback").Child("version");
        if (!long.TryParse(revision, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number))
        {
            errors.Invalid(field, revision, "must be an integer");
        }

        errors.InvalidIfNegative(field, number);
    }

    private static void CheckStrategy(DeploymentStrategy strategy, FieldPath field, FieldFaults errors)
    {
        FieldPath rolling = field.Child("rollingUpdate");
        if (strategy is { Type: "Recreate", RollingUpdate: not null })
        {
            errors.Forbidden(rolling, "may not be specified when strategy `type` is 'Recreate'");
        }

        if (strategy.Type is not ("Recreate" or "RollingUpdate"))
        {
            errors.NotSupported(
                field, FieldValue.Of(strategy, DeploymentStrategy.WriteJson), "Recreate", "RollingUpdate");
        }

        if (strategy is not { Type: "RollingUpdate", RollingUpdate: { } update })
        {
            return;
        }

        FieldPath unavailable = rolling.Child("maxUnavailable");
        IntOrPercentRules.Check(update.MaxUnavailable, unavailable, errors);
        IntOrPercentRules.Check(update.MaxSurge, rolling.Child("maxSurge"), errors);
        if (update.MaxUnavailable is { } max
            && IntOrPercentRules.ValueOf(max) == 0 && IntOrPercentRules.ValueOf(update.MaxSurge) == 0)
        {
            errors.Invalid(unavailable, max, "may not be 0 when `maxSurge` is 0");
        }

        IntOrPercentRules.CheckAtMost100Percent(update.MaxUnavailable, unavailable, errors);
    }
}
