using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Gives new claims, volumes and attributes classes the finalizer by which controllers keep them while they are in use
/// (kubernetes, plugin/pkg/admission/storage/storageobjectinuseprotection).
/// </summary>
internal sealed class StorageObjectInUseProtection : IAdmissionPlugin
{
    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        string? finalizer = !request.IsCreate ? null : request.Value switch
        {
            PersistentVolumeClaim => WellKnown.ClaimFinalizer,
            PersistentVolume => "kubernetes.io/pv-protection",
            VolumeAttributesClass => "kubernetes.io/vac-protection",
            _ => null,
        };
        if (finalizer is not null && request.Value.Metadata.Finalizers?.Contains(finalizer) != true)
        {
            (request.Value.Metadata.Finalizers ??= []).Add(finalizer);
        }

        return default;
    }
}
