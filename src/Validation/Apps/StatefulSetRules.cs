using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Validation.Core;

namespace Keelson.Validation.Apps;

/// <summary>kubernetes, pkg/apis/apps/validation: ValidateStatefulSetSpec, ValidateStatefulSetUpdate.</summary>
internal sealed class StatefulSetRules : RulesOf<StatefulSet>
{
    protected override void Check(StatefulSet value, FieldFaults faults)
    {
        CheckService(value.Spec.ServiceName, faults);
        CheckSpec(value.Spec, faults);
        StatefulSetTemplateRules.Check(value.Spec, faults);
    }

    protected override void CheckNew(StatefulSet value, FieldFaults faults)
    {
        List<PersistentVolumeClaim> claims = value.Spec.VolumeClaimTemplates ?? [];
        for (int index = 0; index < claims.Count; index++)
        {
            PersistentVolumeClaimSpec claim = claims[index].Spec;
            FieldPath field = WorkloadRules.Spec.Child("volumeClaimTemplates").At(index).Child("spec");
            int start = faults.Count;
            PersistentVolumeClaimRules.CheckSpec(claim, field, faults);
            faults.Overlap(start, () => claim.CheckFields(field, faults));
        }

        CheckWhole(value, faults);
    }

    /// <summary>These rules are newer than many existing sets, so updates are not checked for them.</summary>
    protected override void CheckChange(StatefulSet value, StatefulSet before, FieldFaults faults)
    {
        if (value.Spec.ServiceName != before.Spec.ServiceName)
        {
            CheckService(value.Spec.ServiceName, faults);
        }

        int start = faults.Count;
        CheckSpec(value.Spec, faults);
        CheckRest(value, start, faults);
        var old = new FieldFaults();
        CheckSpec(before.Spec, old);
        StatefulSetTemplateRules.Check(before.Spec, old);
        if (old.Count == 0)
        {
            StatefulSetTemplateRules.Check(value.Spec, faults);
        }

        StatefulSetSpec rest = value.Spec.Clone();
        rest.Replicas = before.Spec.Replicas;
        rest.Template = before.Spec.Template;
        rest.UpdateStrategy = before.Spec.UpdateStrategy;
        rest.MinReadySeconds = before.Spec.MinReadySeconds;
        rest.Ordinals = before.Spec.Ordinals;
        rest.RevisionHistoryLimit = before.Spec.RevisionHistoryLimit;
        rest.PersistentVolumeClaimRetentionPolicy = before.Spec.PersistentVolumeClaimRetentionPolicy;
        if (!rest.DeepEquals(before.Spec))
        {
            faults.Forbidden(
                WorkloadRules.Spec,
                "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
                    + "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and "
                    + "'minReadySeconds' are forbidden");
        }
    }

    protected override void CheckStatusChange(StatefulSet value, StatefulSet before, FieldFaults faults)
    {
        StatefulSetStatus status = value.Status;
        ReplicaStatusRules.CheckCounts(
            [
                ("replicas", status.Replicas),
                ("readyReplicas", status.ReadyReplicas),
                ("currentReplicas", status.CurrentReplicas),
                ("updatedReplicas", status.UpdatedReplicas),
                ("availableReplicas", status.AvailableReplicas),
                ("observedGeneration", status.ObservedGeneration),
                ("collisionCount", status.CollisionCount),
            ],
            faults);
        ReplicaStatusRules.CheckParts(
            status.Replicas,
            [
                ("readyReplicas", status.ReadyReplicas),
                ("currentReplicas", status.CurrentReplicas),
                ("updatedReplicas", status.UpdatedReplicas),
                ("availableReplicas", status.AvailableReplicas),
            ],
            faults);
        ReplicaStatusRules.CheckAvailable(
            status.AvailableReplicas, status.ReadyReplicas, "status.readyReplicas", faults);
        ReplicaStatusRules.CheckCollisions(status.CollisionCount, before.Status.CollisionCount, faults);
    }

    /// <summary>The service's name becomes part of the pods' host names.</summary>
    private static void CheckService(string name, FieldFaults faults)
    {
        if (name.Length > 0)
        {
            faults.InvalidIf(WorkloadRules.Spec.Child("serviceName"), name, Names.FaultsOfDnsLabel(name));
        }
    }

    private static void CheckSpec(StatefulSetSpec spec, FieldFaults faults)
    {
        if (spec.PodManagementPolicy is not ("OrderedReady" or "Parallel"))
        {
            faults.Invalid(
                WorkloadRules.Spec.Child("podManagementPolicy"),
                spec.PodManagementPolicy,
                "must be 'OrderedReady' or 'Parallel'");
        }

        CheckStrategy(spec.UpdateStrategy, WorkloadRules.Spec.Child("updateStrategy"), faults);
        WorkloadRules.CheckSelector(spec.Selector, "statefulset", faults);
        if (!WorkloadRules.CheckLabels(spec.Selector, spec.Template, faults))
        {
            faults.Invalid(
                WorkloadRules.Spec.Child("selector"), FieldValue.Of(spec.Selector, LabelSelector.WriteJson), "");
        }

        Dictionary<string, string>? annotations = spec.Template.Metadata.Annotations;
        FieldPath field = WorkloadRules.Template.Child("annotations");
        LabelRules.Check(spec.Template.Metadata.Labels, WorkloadRules.Template.Child("labels"), faults);
        ObjectMetaRules.CheckAnnotations(annotations, field, faults);
        Pods.PodAnnotationRules.Check(annotations, spec.Template.Spec, field, faults);
        WorkloadRules.CheckAlwaysRestarts(spec.Template, "StatefulSet", faults);
    }

    private static void CheckStrategy(StatefulSetUpdateStrategy strategy, FieldPath field, FieldFaults faults)
    {
        FieldPath rolling = field.Child("rollingUpdate");
        if (strategy is { Type: "OnDelete", RollingUpdate: not null })
        {
            faults.Invalid(
                rolling,
                FieldValue.Of(strategy.RollingUpdate, RollingUpdateStatefulSetStrategy.WriteJson),
                "only allowed for updateStrategy 'RollingUpdate'");
        }
        else if (strategy is { Type: "RollingUpdate", RollingUpdate.MaxUnavailable: { } max })
        {
            FieldPath unavailable = rolling.Child("maxUnavailable");
            IntOrPercentRules.Check(max, unavailable, faults);
            if (IntOrPercentRules.ValueOf(max) == 0)
            {
                faults.Invalid(unavailable, max, "cannot be 0");
            }

            IntOrPercentRules.CheckAtMost100Percent(max, unavailable, faults);
        }
        else if (strategy.Type is not ("OnDelete" or "RollingUpdate"))
        {
            faults.Invalid(
                field,
                FieldValue.Of(strategy, StatefulSetUpdateStrategy.WriteJson),
                "must be 'RollingUpdate' or 'OnDelete'");
        }
    }
}
