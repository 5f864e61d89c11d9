using Keelson.Objects.CoreV1;

namespace Keelson.Objects;

/// <summary>
/// The objects that a pod's spec names, which its node needs to run it (kubernetes, pkg/api/v1/pod/util.go).
/// </summary>
public static class PodObjects
{
    /// <summary>Names may come more than once.</summary>
    public static IEnumerable<string> SecretsOf(PodSpec spec) =>
        (spec.ImagePullSecrets ?? []).Select(static reference => reference.Name)
            .Concat(VariablesOf(spec).SelectMany(static entry => SecretsIn(entry.From, entry.Env)))
            .Concat((spec.Volumes ?? []).SelectMany(SecretsIn))
            .Where(static name => name?.Length > 0)!;

    /// <inheritdoc cref="SecretsOf"/>
    public static IEnumerable<string> ConfigMapsOf(PodSpec spec) =>
        VariablesOf(spec).SelectMany(static entry => ConfigMapsIn(entry.From, entry.Env))
            .Concat((spec.Volumes ?? []).SelectMany(ConfigMapsIn))
            .Where(static name => name?.Length > 0)!;

    /// <summary>The names of persistent volume claims, those that belong to the pod included.</summary>
    public static IEnumerable<string> VolumeClaimsOf(Pod pod) => (pod.Spec.Volumes ?? []).Select(volume =>
        volume.PersistentVolumeClaim?.ClaimName
        ?? (volume.Ephemeral is null ? null : $"{pod.Metadata.Name}-{volume.Name}")).OfType<string>();

    /// <summary>"secrets", for example; empty if the pod needs no object of the API server.</summary>
    public static string FirstResourceOf(Pod pod) =>
        pod.Spec.ServiceAccountName.Length > 0 ? "serviceaccounts"
        : SecretsOf(pod.Spec).Any() ? "secrets"
        : ConfigMapsOf(pod.Spec).Any() ? "configmaps"
        : pod.Spec.ResourceClaims is { Count: > 0 } ? "resourceclaims"
        : pod.Spec.Volumes?.Select(ResourceOf).FirstOrDefault(static resource => resource is not null) ?? "";

    private static string? ResourceOf(Volume volume) => volume switch
    {
        { Csi: not null } => "csidrivers (via CSI volumes)",
        { Glusterfs: not null } => "endpoints (via glusterFS volumes)",
        { PersistentVolumeClaim: not null } => "persistentvolumeclaims",
        { Ephemeral: not null } => "persistentvolumeclaims (via ephemeral volumes)",
        _ => volume.Projected?.Sources?.Select(ResourceOf).FirstOrDefault(static resource => resource is not null),
    };

    private static string? ResourceOf(VolumeProjection source) => source switch
    {
        { ServiceAccountToken: not null } => "serviceaccounts (via projected volumes)",
        { ClusterTrustBundle: not null } => "clustertrustbundles",
        { PodCertificate: not null } => "podcertificates",
        _ => null,
    };

    private static IEnumerable<(List<EnvFromSource>? From, List<EnvVar>? Env)> VariablesOf(PodSpec spec) =>
        (spec.InitContainers ?? []).Concat(spec.Containers ?? [])
            .Select(static container => (container.EnvFrom, container.Env))
            .Concat((spec.EphemeralContainers ?? []).Select(static container => (container.EnvFrom, container.Env)));

    private static IEnumerable<string?> SecretsIn(List<EnvFromSource>? from, List<EnvVar>? variables) =>
        (from ?? []).Select(static source => source.SecretRef?.Name)
            .Concat((variables ?? []).Select(static variable => variable.ValueFrom?.SecretKeyRef?.Name));

    private static IEnumerable<string?> ConfigMapsIn(List<EnvFromSource>? from, List<EnvVar>? variables) =>
        (from ?? []).Select(static source => source.ConfigMapRef?.Name)
            .Concat((variables ?? []).Select(static variable => variable.ValueFrom?.ConfigMapKeyRef?.Name));

    private static IEnumerable<string?> SecretsIn(Volume volume) =>
    [
        volume.Secret?.SecretName,
        volume.AzureFile?.SecretName,
        volume.Cephfs?.SecretRef?.Name,
        volume.Cinder?.SecretRef?.Name,
        volume.Csi?.NodePublishSecretRef?.Name,
        volume.FlexVolume?.SecretRef?.Name,
        volume.Iscsi?.SecretRef?.Name,
        volume.Rbd?.SecretRef?.Name,
        volume.ScaleIO?.SecretRef?.Name,
        volume.Storageos?.SecretRef?.Name,
        .. (volume.Projected?.Sources ?? []).Select(static projection => projection.Secret?.Name),
    ];

    private static IEnumerable<string?> ConfigMapsIn(Volume volume) =>
        [volume.ConfigMap?.Name, .. (volume.Projected?.Sources ?? [])
            .Select(static projection => projection.ConfigMap?.Name)];
}
