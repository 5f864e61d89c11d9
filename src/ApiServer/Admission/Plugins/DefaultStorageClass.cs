using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Gives a new claim that names no class the default one (kubernetes, plugin/pkg/admission/storage/storageclass).
/// </summary>
internal sealed class DefaultStorageClass(ObjectStorage storage) : IAdmissionPlugin
{
    private static readonly StorageCodec Codec = new(StorageClass.Definition);

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
        request is { IsCreate: true, Value: PersistentVolumeClaim claim } && VolumeMatching.ClassOf(claim) is null
            ? CompleteAsync(claim, request.Write.Cancellation)
            : default;

    /// <summary>Classes are few and claims are rare, so nothing is cached.</summary>
    private async ValueTask<StatusError?> CompleteAsync(PersistentVolumeClaim claim, CancellationToken cancellation)
    {
        var keys = KeyBounds.Prefix(ObjectKeys.All(StorageClass.Definition, ""));
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(keys), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        claim.Spec.StorageClassName =
            VolumeMatching.DefaultOf(Codec.DecodeReadable<StorageClass>(found.Values))?.Metadata.Name;
        return null;
    }
}
