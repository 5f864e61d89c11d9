using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;
using Keelson.Objects.Warnings;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/pod/strategy.go.</summary>
internal sealed class PodStrategy : StatusStrategy<Pod>
{
    private const string EphemeralPart = "ephemeralcontainers";

    public PodStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        HasGeneration = true;
        NameUse = "the Pod's hostname";
        ReturnsDeleted = true;
    }

    protected override bool SharesSpec => true;

    public static bool IsStatic(Pod pod) => pod.Metadata.Annotations?.ContainsKey(WellKnown.MirrorAnnotation) == true;

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        var pod = (Pod)value;
        MatchLabelKeysRule.Apply(pod);
        AppArmorProfiles.CopyToFields(pod, request.Warnings);
        pod.Status = new PodStatus
        {
            Phase = "Pending",
            QosClass = QosClass.Of(pod.Spec),
            Conditions = pod.Spec.SchedulingGates is not { Count: > 0 } ? null :
            [
                new PodCondition
                {
                    Type = "PodScheduled",
                    Status = "False",
                    Reason = "SchedulingGated",
                    Message = "Scheduling is blocked due to non-empty scheduling gates",
                    LastTransitionTime = pod.Metadata.CreationTimestamp,
                },
            ],
        };
    }

    /// <summary>
    /// Kubelets write the status. Old versions also overwrote owners and the quality of service class, so these are
    /// kept.
    /// </summary>
    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        var after = (Pod)base.PrepareStatus(value, before);
        after.Metadata.OwnerReferences = before.Metadata.OwnerReferences;
        after.Metadata.DeletionTimestamp = before.Metadata.DeletionTimestamp;
        PodStatus old = ((Pod)before).Status;
        if (after.Status.QosClass.Length == 0)
        {
            after.Status.QosClass = old.QosClass;
        }

        // Old kubelets do not know these fields.
        after.Status.ResourceClaimStatuses ??= old.ResourceClaimStatuses;
        after.Status.ExtendedResourceClaimStatus ??= old.ExtendedResourceClaimStatus;
        KeepObserved(after.Status, old);
        return after;
    }

    public override KubernetesObject PrepareSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before)
    {
        if (request.Subresource == PodBinding.Subresource)
        {
            return value;
        }

        var pod = (Pod)value;
        var after = (Pod)before.Clone();
        KeepMetadata(after.Metadata, pod.Metadata);
        if (request.Subresource == EphemeralPart)
        {
            after.Spec.EphemeralContainers = pod.Spec.EphemeralContainers;
        }
        else if (PodResize.ChangesCounts(pod.Spec, after.Spec))
        {
            (after.Metadata, after.Spec, after.Status) = (pod.Metadata, pod.Spec, pod.Status);
        }
        else
        {
            after.Spec.Containers = PodResize.Merge(pod.Spec.Containers, after.Spec.Containers);
            after.Spec.InitContainers = PodResize.Merge(pod.Spec.InitContainers, after.Spec.InitContainers);
            if (request.Features.Has(Feature.InPlacePodLevelResourcesVerticalScaling))
            {
                after.Spec.Resources = pod.Spec.Resources;
            }
        }

        after.Metadata.Generation += HasSpecChanged(after, before) ? 1 : 0;
        return after;
    }

    /// <summary>Only for creations: most updates come from controllers, not people.</summary>
    public override IEnumerable<string> WarnOnCreate(KubernetesObject value) =>
        [.. base.WarnOnCreate(value), .. PodWarnings.Of((Pod)value)];

    /// <summary>A binding was validated before.</summary>
    public override IReadOnlyList<FieldFault> CheckSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before) => request.Subresource switch
        {
            EphemeralPart => KindRules.CheckEphemeralContainers((Pod)value, (Pod)before, request.Features),
            PodResize.Subresource => PodResize.Check((Pod)value, (Pod)before, request.Features),
            "status" when value.Metadata.Annotations is not null => KindRules.CheckAnnotations((Pod)value),
            _ => [],
        };

    /// <summary>That a pod's node cannot resize it is no error of the pod.</summary>
    public override IReadOnlyList<FieldFault> CheckStored(KubernetesObject stored, WriteRequest request) =>
        request.Subresource == PodResize.Subresource
            ? KindRules.CheckResources((Pod)stored, (Pod)stored, request.Features)
            : base.CheckStored(stored, request);

    /// <summary>
    /// The grace period from the request or the pod's spec; zero for pods that were never scheduled or have finished.
    /// </summary>
    public override long? GracePeriodOf(KubernetesObject value, long? asked)
    {
        var pod = (Pod)value;
        bool mayRun = pod.Spec.NodeName.Length > 0 && pod.Status.Phase is not ("Succeeded" or "Failed");
        long period = asked ?? pod.Spec.TerminationGracePeriodSeconds ?? 0;
        return !mayRun ? 0 : period < 0 ? 1 : period;
    }

    /// <summary>Clients that do not send observedGeneration must not reset it.</summary>
    private static void KeepObserved(PodStatus status, PodStatus before)
    {
        if (status.ObservedGeneration == 0)
        {
            status.ObservedGeneration = before.ObservedGeneration;
        }

        // Conditions of the same type are paired in their order.
        List<PodCondition> unpaired = [.. before.Conditions ?? []];
        foreach (PodCondition condition in status.Conditions ?? [])
        {
            if (unpaired.Find(other => other.Type == condition.Type) is { } old)
            {
                unpaired.Remove(old);
                if (condition.ObservedGeneration == 0)
                {
                    condition.ObservedGeneration = old.ObservedGeneration;
                }
            }
        }
    }
}
