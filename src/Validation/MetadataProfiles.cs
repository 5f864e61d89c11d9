namespace Keelson.Validation;

/// <summary>
/// Kubernetes validates metadata in each kind's own code, and not alike (kubernetes, pkg/apis/*/validation and the
/// strategies in pkg/registry).
/// </summary>
internal static class MetadataProfiles
{
    /// <summary>The metadata of a new object is validated only if all else is valid.</summary>
    public static bool IsCheckedLast(KubernetesObject value) =>
        value is Objects.CoreV1.Event or Objects.PolicyV1.PodDisruptionBudget;

    /// <summary>Kinds without a rule of their own for names allow dots as generateName, unlike those of RBAC.</summary>
    public static bool HasAllowedDots(KubernetesObject value) =>
        value.Metadata is { GenerateName: "." or "..", Name: not ("." or "..") }
        && (IsCheckedLast(value) || value is Objects.CertificatesV1.CertificateSigningRequest);

    public static bool NeedsQualifiedFinalizers(KubernetesObject value) => !IsCheckedLast(value)
        && value.Kind.Group is not ("admissionregistration.k8s.io" or "apiextensions.k8s.io" or "apiregistration.k8s.io"
            or "coordination.k8s.io" or "node.k8s.io");

    public static bool ChecksFinalizersOfStatus(KubernetesObject value) => value is not Objects.BatchV1.CronJob;

    /// <summary>An update checks generateName by the kind's rule for names, not only as a part of a path.</summary>
    public static bool ChecksNamesAgain(KubernetesObject value) =>
        (value is Objects.AppsV1.ControllerRevision || value.Kind.Group is not ("apps" or "autoscaling"))
        && value.Kind.Name is not ("CronJob" or "CSIDriver" or "CustomResourceDefinition" or "Event"
            or "Lease" or "PodTemplate" or "PriorityClass" or "ResourceQuota" or "ResourceSlice" or "Service"
            or "ServiceCIDR");

    /// <summary>Whether an update of the status checks generateName by the kind's rule for names.</summary>
    public static bool ChecksNamesOfStatus(KubernetesObject value) => value is Objects.StorageV1.VolumeAttachment;
}
