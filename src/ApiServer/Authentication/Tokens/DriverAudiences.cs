using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>
/// The audiences for which the CSI drivers of a pod's volumes request its tokens (kubernetes,
/// plugin/pkg/admission/noderestriction/admission.go: podReferencesAudience).
/// </summary>
internal sealed class DriverAudiences(ObjectReader objects)
{
    /// <summary>An object that cannot be read gives no audience.</summary>
    public async ValueTask<List<string>> ReadAsync(Pod pod, CancellationToken cancellation)
    {
        HashSet<string?> drivers = [.. (pod.Spec.Volumes ?? []).Select(static volume => volume.Csi?.Driver)];
        foreach (string name in PodObjects.VolumeClaimsOf(pod))
        {
            PersistentVolumeClaim? claim =
                await FindAsync<PersistentVolumeClaim>(pod.Metadata.Namespace, name, cancellation);
            PersistentVolume? volume = await FindAsync<PersistentVolume>("", claim?.Spec.VolumeName, cancellation);
            drivers.Add(volume?.Spec.Csi?.Driver);
        }

        List<string> audiences = [];
        foreach (string? name in drivers)
        {
            CSIDriver? driver = await FindAsync<CSIDriver>("", name, cancellation);
            audiences.AddRange((driver?.Spec.TokenRequests ?? []).Select(static request => request.Audience));
        }

        return audiences;
    }

    private async ValueTask<T?> FindAsync<T>(string ns, string? name, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind =>
        name is { Length: > 0 }
        && await objects.ReadAsync(T.Definition, ns, name, cancellation) is { IsOK: true } read
            ? (T)read.Value : null;
}
