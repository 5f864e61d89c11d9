using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>The claim that a persistent volume is bound to, and the secrets that a node needs to mount it.</summary>
/// <param name="Secrets">With their namespaces.</param>
internal sealed record VolumeLinks(
    string Namespace, string Claim, IReadOnlyList<(string Namespace, string Name)> Secrets)
{
    /// <summary>Null for a volume that is not bound.</summary>
    public static VolumeLinks? Of(PersistentVolume volume) => volume.Spec.ClaimRef is { } claim
        ? new VolumeLinks(claim.Namespace, claim.Name, [.. SecretsOf(volume.Spec, claim.Namespace)]) : null;

    /// <summary>
    /// The volume's Secrets that nodes may read (kubernetes, pkg/api/v1/persistentvolume/util.go: VisitPVSecretNames).
    /// </summary>
    private static IEnumerable<(string Namespace, string Name)> SecretsOf(PersistentVolumeSpec spec, string ns)
    {
        SecretReference?[] references =
        [
            spec.Cephfs?.SecretRef, spec.Cinder?.SecretRef, spec.FlexVolume?.SecretRef, spec.Iscsi?.SecretRef,
            spec.Rbd?.SecretRef, spec.ScaleIO?.SecretRef, spec.Csi?.NodePublishSecretRef, spec.Csi?.NodeStageSecretRef,
            spec.Csi?.NodeExpandSecretRef,
        ];
        foreach (SecretReference candidate in references.OfType<SecretReference>())
        {
            yield return (candidate.Namespace.Length > 0 ? candidate.Namespace : ns, candidate.Name);
        }

        if (spec.AzureFile is { SecretName.Length: > 0 } azure)
        {
            yield return (azure.SecretNamespace is { Length: > 0 } own ? own : ns, azure.SecretName);
        }

        if (spec.Storageos?.SecretRef is { } reference)
        {
            yield return (reference.Namespace.Length > 0 ? reference.Namespace : ns, reference.Name);
        }
    }
}
