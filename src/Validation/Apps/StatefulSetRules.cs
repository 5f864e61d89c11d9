using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Validation.Core;

namespace Keelson.Validation.Apps;

/// <summary>kubernetes, pkg/apis/apps/validation: ValidateStatefulSetSpec, ValidateStatefulSetUpdate.</summary>
internal sealed class StatefulSetRules : RulesOf<StatefulSet>
{
    protected override void Check(StatefulSet value, FieldFaults errors)
    {
        CheckService(value.Spec.ServiceName, errors);
        CheckSpec(value.Spec, errors);
        StatefulSetTemplateRules.Check(value.Spec, errors);
    }

    protected override void CheckNew(StatefulSet value, FieldFaults errors)
    {
        List<PersistentVolumeClaim> claims = value.Spec.VolumeClaimTemplates ?? [];
        for (int index = 0; index < claims.Count; index++)
        {
            PersistentVolumeClaimSpec claim = claims[index].Spec;
            FieldPath field = WorkloadRules.Spec.Child("volumeClaimTemplates").At(index).Child("spec");
            int start = errors.Count;
            PersistentVolumeClaimRules.CheckSpec(claim, field, errors);
            errors.Overlap(start, () => claim.CheckFields(field, errors));
        }

        CheckWhole(value, errors);
    }

    /// <summary>The service's name cannot change, and its rule is newer than many existing sets.</summary>
    protected override void CheckChange(StatefulSet value, StatefulSet before, FieldFaults errors)
    {
        int start = errors.Count;
        CheckSpec(value.Spec, errors);
        CheckRest(value, start, errors);
        var old = new FieldFaults();
        CheckSpec(before.Spec, old);
        StatefulSetTemplateRules.Check(before.Spec, old);
        if (old.Count == 0)
        {
            StatefulSetTemplateRules.Check(value.Spec, errors);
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
            errors.Forbidden(
                WorkloadRules.Spec,
                "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
                    + "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and "
                    + "'minReadySeconds' are forbidden");
        }
    }

    protected override void CheckStatusChange(StatefulSet value, StatefulSet before, FieldFaults errors)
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
            errors);
        ReplicaStatusRules.CheckParts(
            status.Replicas,
            [
                ("readyReplicas", status.ReadyReplicas),
                ("currentReplicas", status.CurrentReplicas),
                ("updatedReplicas", status.UpdatedReplicas),
                ("availableReplicas", status.AvailableReplicas),
            ],
            errors);
        ReplicaStatusRules.CheckAvailable(
            status.AvailableReplicas, status.ReadyReplicas, "status.readyReplicas", errors);
        ReplicaStatusRules.CheckCollisions(status.CollisionCount, before.Status.CollisionCount, errors);
    }

    /// <summary>The service's name becomes part of the pods' host names.</summary>
    private static void CheckService(string name, FieldFaults errors)
    {
        if (name.Length > 0)
        {
            errors.InvalidIf(WorkloadRules.Spec.Child("serviceName"), name, Names.FaultsOfDnsLabel(name));
        }
    }

    private static void CheckSpec(StatefulSetSpec spec, FieldFaults errors)
    {
        if (spec.PodManagementPolicy is not ("OrderedReady" or "Parallel"))
        {
            errors.Invalid(
                WorkloadRules.Spec.Child("podManagementPolicy"),
                spec.PodManagementPolicy,
                "must be 'OrderedReady' or 'Parallel'");
        }

        CheckStrategy(spec.UpdateStrategy, WorkloadRules.Spec.Child("updateStrategy"), errors);
        WorkloadRules.CheckSelector(spec.Selector, "statefulset", errors);
        if (WorkloadRules.CheckLabels(spec.Selector, spec.Template, errors))
        {
            Dictionary<string, string>? annotations = spec.Template.Metadata.Annotations;
            FieldPath field = WorkloadRules.Template.Child("annotations");
            LabelRules.Check(spec.Template.Metadata.Labels, WorkloadRules.Template.Child("labels"), errors);
            ObjectMetaRules.CheckAnnotations(annotations, field, errors);
            Pods.PodAnnotationRules.Check(annotations, spec.Template.Spec, field, errors);
        }
        else
        {
            errors.Invalid(
                WorkloadRules.Spec.Child("selector"), FieldValue.Of(spec.Selector, LabelSelector.WriteJson), "");
        }

        WorkloadRules.CheckAlwaysRestarts(spec.Template, "StatefulSet", errors);
    }

    private static void CheckStrategy(StatefulSetUpdateStrategy strategy, FieldPath field, FieldFaults errors)
    {
        FieldPath rolling = field.Child("rollingUpdate");
        if (strategy.Type != "RollingUpdate")
        {
            errors.Skip(rolling);
        }

        if (strategy is { Type: "OnDelete", RollingUpdate: not null })
        {
            errors.Invalid(
                rolling,
                FieldValue.Of(strategy.RollingUpdate, RollingUpdateStatefulSetStrategy.WriteJson),
                "only allowed for updateStrategy 'RollingUpdate'");
        }
        else if (strategy is { Type: "RollingUpdate", RollingUpdate.MaxUnavailable: { } max })
        {
            FieldPath unavailable = rolling.Child("maxUnavailable");
            IntOrPercentRules.Check(max, unavailable, errors);
            if (IntOrPercentRules.ValueOf(max) == 0)
            {
                errors.Invalid(unavailable, max, "cannot be 0");
            }

            IntOrPercentRules.CheckAtMost100Percent(max, unavailable, errors);
        }
        else if (strategy.Type is not ("OnDelete" or "RollingUpdate"))
        {
            errors.Invalid(
                field,
                FieldValue.Of(strategy, StatefulSetUpdateStrategy.WriteJson),
                "must be 'RollingUpdate' or 'OnDelete'");
        }
    }
}
