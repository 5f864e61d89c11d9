using Keelson.Controllers.Ownership;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Attachments;

/// <summary>
/// A pod that needs a CSI volume on its node (kubernetes, pkg/controller/volume/attachdetach/util/util.go:
/// ProcessPodVolumes).
/// </summary>
internal sealed record VolumeUse(Pod Pod, PersistentVolume Volume)
{
    public string Node => Pod.Spec.NodeName;

    /// <summary>The name used in node statuses.</summary>
    public string VolumeName => NameOf(Volume)!;

    public string AttachmentName => AttachmentOf(VolumeName, Node);

    /// <summary>Null for a volume that is not of a CSI driver.</summary>
    public static string? NameOf(PersistentVolume? volume) =>
        volume?.Spec.Csi is { } source ? CsiNames.OfVolume(source.Driver, source.VolumeHandle) : null;

    /// <summary>Empty for a name that is not that of a CSI volume.</summary>
    public static string AttachmentOf(string volumeName, string node) =>
        volumeName.StartsWith(CsiNames.Prefix, StringComparison.Ordinal)
        && volumeName[CsiNames.Prefix.Length..].Split('^', 2) is [var driver, var handle]
            ? CsiNames.OfAttachment(driver, handle, node) : "";

    /// <summary>Null if the pod, which names the claim, has no need of it: not yet, or no longer.</summary>
    /// <param name="volume">What the claim names.</param>
    /// <param name="driver">The CSIDriver of the volume; null if it has no such object.</param>
    /// <param name="node">The node of the pod; null if it is gone.</param>
    public static VolumeUse? Of(
        Pod pod, PersistentVolumeClaim claim, PersistentVolume volume, CSIDriver? driver, Node? node) =>
        volume.Spec.Csi is not null && driver?.Spec.AttachRequired != false
        && claim.Status.Phase == "Bound" && volume.Spec.ClaimRef?.Uid == claim.Metadata.Uid
        && node?.Annotation("volumes.kubernetes.io/controller-managed-attach-detach") is not null
        && !HasEnded(pod) && MayHave(pod, claim)
            ? new VolumeUse(pod, volume) : null;

    public static bool HasEnded(Pod pod) => PodStates.HasEnded(pod)
        || (pod.Metadata.DeletionTimestamp is not null
            && (pod.Status.InitContainerStatuses ?? []).Concat(pod.Status.ContainerStatuses ?? [])
                .Concat(pod.Status.EphemeralContainerStatuses ?? [])
                .All(static status => status.State is { Terminated: not null } or { Waiting: not null }));

    /// <summary>The claim of an ephemeral volume must be the pod's own.</summary>
    private static bool MayHave(Pod pod, PersistentVolumeClaim claim) =>
        pod.Spec.Volumes!.Exists(volume => volume.PersistentVolumeClaim?.ClaimName == claim.Metadata.Name)
        || OwnerReferences.ControllerOf(claim)?.Uid == pod.Metadata.Uid;
}
