using Keelson.Validation;
using Keelson.Validation.Admissionregistration;
using Keelson.Validation.Apiextensions;
using Keelson.Validation.Apps;
using Keelson.Validation.Autoscaling;
using Keelson.Validation.Batch;
using Keelson.Validation.Cluster;
using Keelson.Validation.Core;
using Keelson.Validation.Devices;
using Keelson.Validation.Networking;
using Keelson.Validation.Pods;
using Keelson.Validation.Rbac;
using Keelson.Validation.Storage;

namespace Keelson.Objects.Rules;

/// <summary>Finds and runs the validation rules of a kind.</summary>
internal static class KindRules
{
    private static readonly PodRules PodRules = new();

    private static readonly Dictionary<KindDescription, IKindRules> ByKind = new()
    {
        [AdmissionregistrationV1.MutatingAdmissionPolicy.Definition] = new MutatingPolicyRules(),
        [AdmissionregistrationV1.MutatingAdmissionPolicyBinding.Definition] = new MutatingBindingRules(),
        [AdmissionregistrationV1.MutatingWebhookConfiguration.Definition] = new MutatingWebhookRules(),
        [AdmissionregistrationV1.ValidatingAdmissionPolicy.Definition] = new AdmissionPolicyRules(),
        [AdmissionregistrationV1.ValidatingAdmissionPolicyBinding.Definition] = new PolicyBindingRules(),
        [AdmissionregistrationV1.ValidatingWebhookConfiguration.Definition] = new ValidatingWebhookRules(),
        [ApiextensionsV1.CustomResourceDefinition.Definition] = new DefinitionRules(),
        [ApiregistrationV1.APIService.Definition] = new APIServiceRules(),
        [AppsV1.ControllerRevision.Definition] = new ControllerRevisionRules(),
        [AppsV1.DaemonSet.Definition] = new DaemonSetRules(),
        [AppsV1.Deployment.Definition] = new DeploymentRules(),
        [AppsV1.ReplicaSet.Definition] = new ReplicaSetRules(),
        [AppsV1.StatefulSet.Definition] = new StatefulSetRules(),
        [AutoscalingV1.HorizontalPodAutoscaler.Definition] = new AutoscalerV1Rules(),
        [AutoscalingV2.HorizontalPodAutoscaler.Definition] = new AutoscalerV2Rules(),
        [BatchV1.CronJob.Definition] = new CronJobRules(),
        [BatchV1.Job.Definition] = new JobRules(),
        [CertificatesV1.CertificateSigningRequest.Definition] = new CertificateSigningRequestRules(),
        [CoordinationV1.Lease.Definition] = new LeaseRules(),
        [CoreV1.ConfigMap.Definition] = new ConfigMapRules(),
        [CoreV1.Endpoints.Definition] = new EndpointsRules(),
        [CoreV1.Event.Definition] = new EventRules(),
        [CoreV1.LimitRange.Definition] = new LimitRangeRules(),
        [CoreV1.Namespace.Definition] = new NamespaceRules(),
        [CoreV1.Node.Definition] = new NodeRules(),
        [CoreV1.PersistentVolume.Definition] = new PersistentVolumeRules(),
        [CoreV1.PersistentVolumeClaim.Definition] = new PersistentVolumeClaimRules(),
        [CoreV1.Pod.Definition] = PodRules,
        [CoreV1.PodTemplate.Definition] = new PodTemplateRules(),
        [CoreV1.ReplicationController.Definition] = new ReplicationControllerRules(),
        [CoreV1.ResourceQuota.Definition] = new ResourceQuotaRules(),
        [CoreV1.Secret.Definition] = new SecretRules(),
        [CoreV1.Service.Definition] = new ServiceRules(),
        [DiscoveryV1.EndpointSlice.Definition] = new EndpointSliceRules(),
        [EventsV1.Event.Definition] = new EventsV1Rules(),
        [FlowcontrolV1.FlowSchema.Definition] = new FlowSchemaRules(),
        [FlowcontrolV1.PriorityLevelConfiguration.Definition] = new PriorityLevelRules(),
        [NetworkingV1.Ingress.Definition] = new IngressRules(),
        [NetworkingV1.IngressClass.Definition] = new IngressClassRules(),
        [NetworkingV1.IPAddress.Definition] = new IPAddressRules(),
        [NetworkingV1.NetworkPolicy.Definition] = new NetworkPolicyRules(),
        [NetworkingV1.ServiceCIDR.Definition] = new ServiceCIDRRules(),
        [NodeV1.RuntimeClass.Definition] = new RuntimeClassRules(),
        [PolicyV1.PodDisruptionBudget.Definition] = new PodDisruptionBudgetRules(),
        [RbacV1.ClusterRole.Definition] = new ClusterRoleRules(),
        [RbacV1.ClusterRoleBinding.Definition] = new ClusterRoleBindingRules(),
        [RbacV1.Role.Definition] = new RoleRules(),
        [RbacV1.RoleBinding.Definition] = new RoleBindingRules(),
        [ResourceV1.DeviceClass.Definition] = new DeviceClassRules(),
        [ResourceV1.ResourceClaim.Definition] = new ResourceClaimRules(),
        [ResourceV1.ResourceClaimTemplate.Definition] = new ResourceClaimTemplateRules(),
        [ResourceV1.ResourceSlice.Definition] = new ResourceSliceRules(),
        [SchedulingV1.PriorityClass.Definition] = new PriorityClassRules(),
        [StorageV1.CSIDriver.Definition] = new CSIDriverRules(),
        [StorageV1.CSINode.Definition] = new CSINodeRules(),
        [StorageV1.CSIStorageCapacity.Definition] = new CSIStorageCapacityRules(),
        [StorageV1.StorageClass.Definition] = new StorageClassRules(),
        [StorageV1.VolumeAttachment.Definition] = new VolumeAttachmentRules(),
        [StorageV1.VolumeAttributesClass.Definition] = new VolumeAttributesClassRules(),
    };

    /// <summary>Validates an object; empty if it may be stored.</summary>
    /// <param name="value">The object, which has its name already.</param>
    /// <param name="before">The object to replace; null for a new one.</param>
    /// <param name="faultsOfName">The rule for names of this kind.</param>
    public static IReadOnlyList<FieldFault> Check(
        KubernetesObject value, KubernetesObject? before, Func<string, IReadOnlyList<string>> faultsOfName) =>
        Check(value, before, faultsOfName, FeatureSet.Newest);

    /// <summary>Validates by the rules of a version, for an object with the defaults of that version.</summary>
    public static IReadOnlyList<FieldFault> Check(
        KubernetesObject value,
        KubernetesObject? before,
        Func<string, IReadOnlyList<string>> faultsOfName,
        KubernetesVersion version) => Check(value, before, faultsOfName, new FeatureSet(version));

    internal static IReadOnlyList<FieldFault> Check(
        KubernetesObject value,
        KubernetesObject? before,
        Func<string, IReadOnlyList<string>> faultsOfName,
        FeatureSet features)
    {
        var errors = new FieldFaults { Features = features };
        if (MetadataProfiles.HasAllowedDots(value))
        {
            faultsOfName = ObjectMetaRules.FaultsOfSegmentPrefix;
        }

        bool isLast = before is null && MetadataProfiles.IsCheckedLast(value);
        if (before is not null)
        {
            CheckMetadata(value, before, errors);
            if (MetadataProfiles.ChecksNamesAgain(value))
            {
                ObjectMetaRules.CheckPrefix(value.Metadata, before.Metadata, faultsOfName, errors);
            }
        }
        else if (!isLast)
        {
            ObjectMetaRules.Check(value.Metadata, faultsOfName, errors);
            CheckFinalizers(value, errors);
        }

        if (value is NetworkingV1.Ingress)
        {
            errors.MarkStrict(0, static error => error.Field == "metadata.generateName");
        }

        if (!ByKind.TryGetValue(value.Kind, out IKindRules? rules))
        {
            value.CheckFields(path: null, errors);
        }
        else if (before is null)
        {
            rules.CheckNew(value, errors);
        }
        else
        {
            rules.CheckChange(value, before, errors);
        }

        InitResizeRules.Check(value, before, errors);
        if (isLast && !errors.RefusesSince(0))
        {
            ObjectMetaRules.Check(value.Metadata, faultsOfName, errors);
        }

        return errors.All;
    }

    /// <summary>Validates an update of the status; empty if it may be stored.</summary>
    /// <param name="value">The object with its new status and otherwise unchanged.</param>
    public static IReadOnlyList<FieldFault> CheckStatus(KubernetesObject value, KubernetesObject before) =>
        CheckStatus(value, before, FeatureSet.Newest);

    internal static IReadOnlyList<FieldFault> CheckStatus(
        KubernetesObject value, KubernetesObject before, FeatureSet features)
    {
        var errors = new FieldFaults { Features = features };
        ObjectMetaRules.CheckChange(value.Metadata, before.Metadata, errors);
        if (MetadataProfiles.ChecksNamesOfStatus(value))
        {
            ObjectMetaRules.CheckPrefix(value.Metadata, before.Metadata, Names.FaultsOfSubdomain, errors);
        }

        if (MetadataProfiles.ChecksFinalizersOfStatus(value))
        {
            CheckFinalizers(value, errors);
        }

        if (ByKind.TryGetValue(value.Kind, out IKindRules? rules))
        {
            rules.CheckStatusChange(value, before, errors);
        }

        return errors.All;
    }

    /// <summary>Validates an update of the ephemeralcontainers subresource.</summary>
    /// <param name="value">The pod with its new ephemeral containers and otherwise unchanged.</param>
    public static IReadOnlyList<FieldFault> CheckEphemeralContainers(CoreV1.Pod value, CoreV1.Pod before) =>
        CheckEphemeralContainers(value, before, FeatureSet.Newest);

    internal static IReadOnlyList<FieldFault> CheckEphemeralContainers(
        CoreV1.Pod value, CoreV1.Pod before, FeatureSet features)
    {
        var errors = new FieldFaults { Features = features };
        CheckMetadata(value, before, errors);
        PodRules.CheckEphemeralContainers(value, before, errors);
        return errors.All;
    }

    /// <summary>Validates an update of the resize subresource. Which fields may change is checked elsewhere.</summary>
    /// <param name="value">The pod with its new resources and otherwise unchanged.</param>
    internal static IReadOnlyList<FieldFault> CheckResources(
        CoreV1.Pod value, CoreV1.Pod before, FeatureSet features)
    {
        var errors = new FieldFaults { Features = features };
        CheckMetadata(value, before, errors);
        ObjectMetaRules.CheckPrefix(value.Metadata, before.Metadata, Names.FaultsOfSubdomain, errors);
        PodRules.CheckAgain(value, errors);
        InitResizeRules.Check(value, before, errors);
        return errors.All;
    }

    /// <summary>An update of a pod's status can change its annotations too.</summary>
    internal static IReadOnlyList<FieldFault> CheckAnnotations(CoreV1.Pod value)
    {
        var errors = new FieldFaults();
        PodAnnotationRules.Check(
            value.Metadata.Annotations, value.Spec, FieldPath.Of("metadata", "annotations"), errors);
        return errors.All;
    }

    /// <summary>Validates an update of a namespace's finalize subresource.</summary>
    internal static IReadOnlyList<FieldFault> CheckFinalize(
        CoreV1.Namespace value, KubernetesObject before, FeatureSet features)
    {
        var errors = new FieldFaults { Features = features };
        CheckMetadata(value, before, errors);
        foreach ((int index, string finalizer) in (value.Spec.Finalizers ?? []).Index())
        {
            NamespaceRules.CheckFinalizer(finalizer, FieldPath.Of("spec", "finalizers").At(index), errors.Strict);
        }

        return errors.All;
    }

    private static void CheckMetadata(KubernetesObject value, KubernetesObject before, FieldFaults errors)
    {
        ObjectMetaRules.CheckChange(value.Metadata, before.Metadata, errors);
        CheckFinalizers(value, errors);
    }

    private static void CheckFinalizers(KubernetesObject value, FieldFaults errors)
    {
        if (value.Metadata.Finalizers is not null && MetadataProfiles.NeedsQualifiedFinalizers(value))
        {
            ObjectMetaRules.CheckStandardFinalizers(value.Metadata, errors.Strict);
        }
    }
}
