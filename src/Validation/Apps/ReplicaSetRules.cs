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
    public static void CheckTemplate(LabelSelector? selector, PodTemplateSpec template, FieldFaults faults)
    {
        if (!WorkloadRules.CheckLabels(selector, template, faults))
        {
            faults.Invalid(
                WorkloadRules.Spec.Child("selector"),
                FieldValue.Of(selector, LabelSelector.WriteJson),
                "invalid label selector");
            return;
        }

        Pods.PodSpecRules.CheckTemplate(template, WorkloadRules.Template, faults);
        WorkloadRules.CheckAlwaysRestarts(template, "ReplicaSet", faults);
    }

    protected override void Check(ReplicaSet value, FieldFaults faults)
    {
        WorkloadRules.CheckSelector(value.Spec.Selector, "deployment", faults);
        CheckTemplate(value.Spec.Selector, value.Spec.Template, faults);
    }

    protected override void CheckChange(ReplicaSet value, ReplicaSet before, FieldFaults faults)
    {
        CheckWhole(value, faults);
        WorkloadRules.CheckSameSelector(value.Spec.Selector, before.Spec.Selector, faults);
    }

    protected override void CheckStatusChange(ReplicaSet value, ReplicaSet before, FieldFaults faults) =>
        CheckCounts(value.Status, faults);

    /// <summary>Also used for replication controllers.</summary>
    public static void CheckCounts(ReplicaSetStatus status, FieldFaults faults)
    {
        (string, int)[] parts =
        [
            ("fullyLabeledReplicas", status.FullyLabeledReplicas),
            ("readyReplicas", status.ReadyReplicas),
            ("availableReplicas", status.AvailableReplicas),
        ];
        ReplicaStatusRules.CheckCounts(
            [("replicas", status.Replicas), .. parts, ("observedGeneration", status.ObservedGeneration)], faults);
        ReplicaStatusRules.CheckParts(status.Replicas, parts, faults);
        ReplicaStatusRules.CheckAvailable(status.AvailableReplicas, status.ReadyReplicas, "readyReplicas", faults);
    }
}
