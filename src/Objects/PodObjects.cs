using Keelson.Objects.CoreV1;

namespace Keelson.Objects;

/// <summary>
/// The objects that a pod's spec names, which its node needs to run it (kubernetes, pkg/api/v1/pod/util.go).
/// </summary>
internal static class PodObjects
{
    /// <summary>Names may come more than once.</summary>
    public static IEnumerable<string> SecretsOf(PodSpec spec)
    {
        List<string> names = [];
        spec.ImagePullSecrets?.ForEach(reference => Add(names, reference.Name));
        foreach ((List<EnvFromSource>? sources, List<EnvVar>? variables) in VariablesOf(spec))
        {
            sources?.ForEach(source => Add(names, source.SecretRef?.Name));
            variables?.ForEach(variable => Add(names, variable.ValueFrom?.SecretKeyRef?.Name));
        }

        spec.Volumes?.ForEach(volume => AddSecrets(names, volume));
        return names;
    }

    /// <inheritdoc cref="SecretsOf"/>
    public static IEnumerable<string> ConfigMapsOf(PodSpec spec)
    {
        List<string> names = [];
        foreach ((List<EnvFromSource>? sources, List<EnvVar>? variables) in VariablesOf(spec))
        {
            sources?.ForEach(source => Add(names, source.ConfigMapRef?.Name));
            variables?.ForEach(variable => Add(names, variable.ValueFrom?.ConfigMapKeyRef?.Name));
        }

        foreach (Volume volume in spec.Volumes ?? [])
        {
            Add(names, volume.ConfigMap?.Name);
            volume.Projected?.Sources?.ForEach(source => Add(names, source.ConfigMap?.Name));
        }

        return names;
    }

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

    private static List<(List<EnvFromSource>? From, List<EnvVar>? Env)> VariablesOf(PodSpec spec)
    {
        List<(List<EnvFromSource>?, List<EnvVar>?)> all = [];
        spec.InitContainers?.ForEach(container => all.Add((container.EnvFrom, container.Env)));
        spec.Containers?.ForEach(container => all.Add((container.EnvFrom, container.Env)));
        spec.EphemeralContainers?.ForEach(container => all.Add((container.EnvFrom, container.Env)));
        return all;
    }

    private static void AddSecrets(List<string> names, Volume volume)
    {
        Add(names, volume.Secret?.SecretName);
        Add(names, volume.AzureFile?.SecretName);
        Add(names, volume.Cephfs?.SecretRef?.Name);
        Add(names, volume.Cinder?.SecretRef?.Name);
        Add(names, volume.Csi?.NodePublishSecretRef?.Name);
        Add(names, volume.FlexVolume?.SecretRef?.Name);
        Add(names, volume.Iscsi?.SecretRef?.Name);
        Add(names, volume.Rbd?.SecretRef?.Name);
        Add(names, volume.ScaleIO?.SecretRef?.Name);
        Add(names, volume.Storageos?.SecretRef?.Name);
        volume.Projected?.Sources?.ForEach(source => Add(names, source.Secret?.Name));
    }

    private static void Add(List<string> names, string? name)
    {
        if (name is { Length: > 0 })
        {
            names.Add(name);
        }
    }
}
