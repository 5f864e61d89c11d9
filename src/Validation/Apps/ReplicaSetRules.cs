using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Validation.Apps;

/// <summary>
/// kubernetes, pkg/apis/apps/validation: ValidateReplicaSetSpec; pkg/registry/apps/replicaset/strategy.go.
/// </summary>
internal sealed class ReplicaSetRules : RulesOf<ReplicaSet>
{
    /// <summary>Also used for deployments, which create replica sets.</summary>
    public static void CheckTemplate(LabelSelector? selector, PodTemplateSpec template, FieldFaults errors)
    {
        if (!WorkloadRules.CheckLabels(selector, template, errors))
        {
            errors.Invalid(
                WorkloadRules.Spec.Child("selector"),
                FieldValue.Of(selector, LabelSelector.WriteJson),
                "invalid label selector");
            errors.Skip(WorkloadRules.Template);
            return;
        }

        Pods.PodSpecRules.CheckTemplate(template, WorkloadRules.Template, errors);
        WorkloadRules.CheckAlwaysRestarts(template, "ReplicaSet", errors);
    }

    protected override void Check(ReplicaSet value, FieldFaults errors)
    {
        WorkloadRules.CheckSelector(value.Spec.Selector, "deployment", errors);
        CheckTemplate(value.Spec.Selector, value.Spec.Template, errors);
    }

    protected override void CheckChange(ReplicaSet value, ReplicaSet before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        WorkloadRules.CheckSameSelector(value.Spec.Selector, before.Spec.Selector, errors);
    }

    protected override void CheckStatusChange(ReplicaSet value, ReplicaSet before, FieldFaults errors) =>
        CheckCounts(value.Status, errors);

    /// <summary>Also used for replication controllers.</summary>
    public static void CheckCounts(ReplicaSetStatus status, FieldFaults errors)
    {
        (string, int)[] parts =
        [
            ("fullyLabeledReplicas", status.FullyLabeledReplicas),
            ("readyReplicas", status.ReadyReplicas),
            ("availableReplicas", status.AvailableReplicas),
        ];
        ReplicaStatusRules.CheckCounts(
            [("replicas", status.Replicas), .. parts, ("observedGeneration", status.ObservedGeneration)], errors);
        ReplicaStatusRules.CheckParts(status.Replicas, parts, errors);
        ReplicaStatusRules.CheckAvailable(status.AvailableReplicas, status.ReadyReplicas, "readyReplicas", errors);
    }
}
