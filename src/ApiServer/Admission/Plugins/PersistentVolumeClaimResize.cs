using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Lets a claim grow only if its class allows that (kubernetes, plugin/pkg/admission/storage/persistentvolume/resize).
/// </summary>
internal sealed class PersistentVolumeClaimResize(ObjectStorage storage) : IAdmissionPlugin
{
    private readonly ObjectLookup<StorageClass> _classes = new(storage);

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request is { IsDelete: false, Value: PersistentVolumeClaim claim, Before: PersistentVolumeClaim before }
        && request.Write.Subresource.Length == 0 && VolumeMatching.RequestOf(claim) > VolumeMatching.RequestOf(before)
            ? CheckAsync(claim, before, request)
            : default;

    private static StatusError Refuse(PersistentVolumeClaim claim, string why) =>
        StatusErrors.Forbidden("", claim.Kind.Plural, claim.Metadata.Name, why);

    private async ValueTask<StatusError?> CheckAsync(
        PersistentVolumeClaim claim, PersistentVolumeClaim before, AdmissionRequest request)
    {
        if (before.Status.Phase != "Bound")
        {
            return Refuse(claim, "Only bound persistent volume claims can be expanded");
        }

        ApiResult<Found<StorageClass>> found =
            VolumeMatching.ClassOf(claim) is { Length: > 0 } name && name == VolumeMatching.ClassOf(before)
                ? await _classes.FindAsync(request, "", name)
                : new Found<StorageClass>(null);
        return !found.IsOK ? found.Error
            : found.Value.Value?.AllowVolumeExpansion == true ? null
            : Refuse(
                claim,
                "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must "
                + "support resize");
    }
}
