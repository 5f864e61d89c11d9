using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Apps;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateReplicationControllerSpec.</summary>
internal sealed class ReplicationControllerRules : RulesOf<ReplicationController>
{
    protected override void Check(ReplicationController value, FieldFaults errors)
    {
        if (value.Spec.Selector is not { Count: > 0 })
        {
            errors.Required(WorkloadRules.Spec.Child("selector"));
        }

        if (value.Spec.Template is not { } template)
        {
            errors.Required(WorkloadRules.Template);
            return;
        }

        if (value.Spec.Selector?.Any(
            label => template.Metadata.Labels?.GetValueOrDefault(label.Key) != label.Value) == true)
        {
            WorkloadRules.RefuseLabels(template, errors);
        }

        Pods.PodSpecRules.CheckTemplate(template, WorkloadRules.Template, errors);
        WorkloadRules.CheckAlwaysRestarts(template, "ReplicationController", errors);
    }

    protected override void CheckStatusChange(
        ReplicationController value, ReplicationController before, FieldFaults errors) => ReplicaSetRules.CheckCounts(
        new()
        {
            Replicas = value.Status.Replicas,
            FullyLabeledReplicas = value.Status.FullyLabeledReplicas,
            ReadyReplicas = value.Status.ReadyReplicas,
            AvailableReplicas = value.Status.AvailableReplicas,
            ObservedGeneration = value.Status.ObservedGeneration,
        },
        errors);
}
