using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Permissions;

/// <summary>
/// Records on a claim whether it may get a deleted claim's data back. Names prove nothing, because a namespace's next
/// tenant has the same ones. So this takes the cluster-wide right to create volumes, whose holder reaches any data.
/// </summary>
internal sealed class VolumeRecovery(Authorizer authorizer) : IAdmissionPlugin
{
    private const string Mark = NodeDirectories.RecoveryAnnotation;

    public ValueTask<StatusError?> PrepareAsync(AdmissionRequest request)
    {
        if (request.IsDelete || request.Value is not PersistentVolumeClaim claim)
        {
            return default;
        }

        // The history prints this for a claim that may have named somebody else's volume.
        if (claim.Metadata.Annotations?.GetValueOrDefault(Mark) == "false")
        {
            claim.Metadata.Annotations.Remove(Mark);
            return default;
        }

        // The provisioner names its volumes so, and an administrator brings a claim back as the backup has it.
        bool namesOwnVolume = request.IsCreate
            && claim.Spec.VolumeName.StartsWith(NodeDirectories.VolumePrefix, StringComparison.Ordinal);
        return namesOwnVolume || (HasMark(claim) && !HasMark(request.Before)) ? DecideAsync(request) : default;
    }

    private static bool HasMark(KubernetesObject? claim) => claim?.Metadata.Annotations?.ContainsKey(Mark) == true;

    private async ValueTask<StatusError?> DecideAsync(AdmissionRequest request)
    {
        var creation = new AccessRequest(request.Write.User, "create")
        {
            IsResource = true,
            Version = PersistentVolume.Definition.Version,
            Resource = PersistentVolume.Definition.Plural,
        };
        var claim = (PersistentVolumeClaim)request.Value;
        // A claim that names no volume yet would let its tenant choose any.
        if (claim.Spec.VolumeName.Length > 0
            && (await authorizer.DecideAsync(creation, request.Write.Cancellation)).IsAllowed)
        {
            (claim.Metadata.Annotations ??= [])[Mark] = "true";
        }
        else if (claim.Metadata.Annotations?.Remove(Mark) == true)
        {
            request.Warn($"{Mark} was dropped: it takes spec.volumeName, and the right to create persistentvolumes");
        }

        return null;
    }
}
