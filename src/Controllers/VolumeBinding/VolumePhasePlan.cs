using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.VolumeBinding;

/// <summary>
/// Says whether a volume is available, bound or released, and reclaims a released one (kubernetes,
/// pkg/controller/volume/persistentvolume/pv_controller.go: syncVolume). <see cref="ClaimPlan"/> does the binding.
/// </summary>
internal static class VolumePhasePlan
{
    /// <param name="volume">The one to plan for.</param>
    /// <param name="claim">What has the name that the volume refers to; null if nothing has.</param>
    public static Plan Of(PersistentVolume volume, PersistentVolumeClaim? claim)
    {
        if (volume.Spec.ClaimRef is not { Uid.Length: > 0 } named)
        {
            return new Plan { Writes = StorageWrites.SetPhase(volume, "Available") };
        }

        if (claim is null || claim.Metadata.Uid != named.Uid)
        {
            // The cache may lack a claim that a provisioner already knows, and a released volume gets deleted.
            var absent = new Write.ConfirmAbsence(new PersistentVolumeClaim
            {
                Metadata = { Namespace = named.Namespace, Name = named.Name, Uid = named.Uid },
            });
            Plan release = Release(volume);
            return release.Writes.Count == 0 || named.Name.Length == 0 || named.Namespace.Length == 0
                ? release
                : new Plan { Writes = [absent, .. release.Writes] };
        }

        // A claim that has another volume has no use for one that was made for it.
        bool isSurplus = volume.Annotation(VolumeMatching.ProvisionedByAnnotation) is not null
            && volume.Spec.PersistentVolumeReclaimPolicy == "Delete";
        return claim.Spec.VolumeName.Length == 0 ? AwaitClaim(volume, claim)
            : claim.Spec.VolumeName == volume.Metadata.Name
                ? new Plan { Writes = StorageWrites.SetPhase(volume, "Bound") }
            : isSurplus ? Release(volume)
            : new Plan { Writes = [StorageWrites.Change(volume, Unbind)] };
    }

    public static bool DifferInMode(PersistentVolume volume, PersistentVolumeClaim claim) =>
        (volume.Spec.VolumeMode ?? "Filesystem") != (claim.Spec.VolumeMode ?? "Filesystem");

    private static Plan AwaitClaim(PersistentVolume volume, PersistentVolumeClaim claim)
    {
        const string Why = "due to incompatible volumeMode.";
        const string Target = "to requested PersistentVolumeClaim";
        return !DifferInMode(volume, claim) ? Plan.Nothing : new Plan
        {
            Events =
            [
                PlannedEvent.Warning(
                    volume, "VolumeMismatch", $"Cannot bind PersistentVolume {Target} \"{claim.Metadata.Name}\" {Why}"),
                PlannedEvent.Warning(
                    claim, "VolumeMismatch", $"Cannot bind PersistentVolume \"{volume.Metadata.Name}\" {Target} {Why}"),
            ],
        };
    }

    /// <summary>A volume that a user pre-bound to a claim name stays reserved for that name.</summary>
    private static void Unbind(PersistentVolume volume)
    {
        if (volume.Metadata.Annotations?.Remove(VolumeMatching.ByControllerAnnotation) == true)
        {
            volume.Spec.ClaimRef = null;
        }
        else
        {
            volume.Spec.ClaimRef!.Uid = "";
        }
    }

    private static Plan Release(PersistentVolume volume) =>
        volume.Status.Phase is not ("Released" or "Failed")
            ? new Plan { Writes = StorageWrites.SetPhase(volume, "Released") }
        : volume.Annotation(Provisioners.MigratedAnnotation) is { Length: > 0 } ? Plan.Nothing
        : volume.Spec.PersistentVolumeReclaimPolicy switch
        {
            "Delete" => Delete(volume),
            "Recycle" => Fail(volume, "VolumeFailedRecycle", "No recycler plugin found for the volume!"),
            _ => Plan.Nothing,
        };

    /// <summary>
    /// Provisioners and drivers delete their own volumes. Of the others, upstream deletes only host paths in /tmp, with
    /// the files of that name on the controllers' machine. No files are touched here: that need not be the node.
    /// </summary>
    private static Plan Delete(PersistentVolume volume)
    {
        string maker = volume.Annotation(VolumeMatching.ProvisionedByAnnotation) ?? "";
        if (maker.Length > 0 ? Provisioners.ProgramOf(maker) is not null : volume.Spec.Csi is not null)
        {
            return Plan.Nothing;
        }

        string? error = maker is not ("" or "kubernetes.io/host-path") ? $"no volume plugin matched name: {maker}"
            : volume.Spec.HostPath is not { Path: var path }
                ? $"error getting deleter volume plugin for volume \"{volume.Metadata.Name}\": "
                    + $"no {(volume.Spec.Nfs is null ? "" : "deletable ")}volume plugin matched"
            : path.TrimEnd('/').Contains("/tmp/", StringComparison.Ordinal) ? null
            : $"host_path deleter only supports /tmp/.+ but received provided {path}";
        return error is not null ? Fail(volume, "VolumeFailedDelete", error)
            : volume.Metadata.DeletionTimestamp is not null ? Plan.Nothing
            : new Plan { Writes = [new Write.Delete(volume) { IsOfThisVersion = true }] };
    }

    private static Plan Fail(PersistentVolume volume, string reason, string message)
    {
        Write failed =
            StorageWrites.ChangeStatus(volume, copy => (copy.Status.Phase, copy.Status.Message) = ("Failed", message));
        return volume.Status.Phase == "Failed"
            ? Plan.Nothing
            : new Plan { Writes = [failed with { Done = PlannedEvent.Warning(volume, reason, message) }] };
    }
}
