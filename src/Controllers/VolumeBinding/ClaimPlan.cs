using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.VolumeBinding;

/// <summary>
/// Finds a claim its volume (kubernetes, pkg/controller/volume/persistentvolume/pv_controller.go: syncClaim). The
/// volume is written first: of two claims that try for it, the server lets one succeed.
/// </summary>
internal static class ClaimPlan
{
    private const string PreResizeAnnotation = "volume.alpha.kubernetes.io/pre-resize-capacity";

    /// <summary>
    /// Objects applied together with a claim arrive within this time, so no event is reported before it.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <summary>A volume that is still pending after this time is stuck, and no longer holds up claims.</summary>
    private static readonly TimeSpan PendingMax = TimeSpan.FromSeconds(30);

    public static Plan Of(PersistentVolumeClaim claim, ClaimContext context, Moment now)
    {
        PersistentVolume? named =
            context.Volumes.FirstOrDefault(volume => volume.Metadata.Name == claim.Spec.VolumeName);
        return claim.Annotation(VolumeMatching.CompletedAnnotation) is not null ? Keep(claim, named)
            : claim.Spec.VolumeName.Length > 0 ? BindNamed(claim, named)
            : Search(claim, context, now);
    }

    private static Plan Keep(PersistentVolumeClaim claim, PersistentVolume? volume)
    {
        const string Data = "Data on the volume is lost!";
        if (claim.Spec.VolumeName.Length == 0)
        {
            return SetLost(claim, "ClaimLost", $"Bound claim has lost reference to PersistentVolume. {Data}");
        }

        if (volume is null)
        {
            var absent = new Write.ConfirmAbsence(new PersistentVolume { Metadata = { Name = claim.Spec.VolumeName } });
            Plan lost = SetLost(claim, "ClaimLost", $"Bound claim has lost its PersistentVolume. {Data}");
            return lost.Writes.Count == 0 ? lost : new Plan { Writes = [absent, .. lost.Writes] };
        }

        return volume.Spec.ClaimRef is not { } named || named.Uid == claim.Metadata.Uid
            ? Bind(claim, volume)
            : SetLost(claim, "ClaimMisbound", "Two claims are bound to the same volume, this one is bound incorrectly");
    }

    private static Plan BindNamed(PersistentVolumeClaim claim, PersistentVolume? volume)
    {
        string name = $"\"{claim.Spec.VolumeName}\"";
        return volume switch
        {
            null => new Plan { Writes = SetUnbound(claim, "Pending") },
            { Spec.ClaimRef: null } when MismatchOf(volume, claim) is { } why =>
                Wait(
                    claim,
                    PlannedEvent.Warning(claim, "VolumeMismatch", $"Cannot bind to requested volume {name}: {why}")),
            { Spec.ClaimRef: not null } when !VolumeMatching.IsReservedFor(volume, claim) => Wait(
                claim,
                PlannedEvent.Warning(claim, "FailedBinding", $"volume {name} already bound to a different claim.")),
            _ => Bind(claim, volume),
        };
    }

    /// <summary>A volume that a user names need not match the claim's selector.</summary>
    private static string? MismatchOf(PersistentVolume volume, PersistentVolumeClaim claim) =>
        volume.Metadata.DeletionTimestamp is not null ? $"the volume is marked for deletion \"{volume.Metadata.Name}\""
        : VolumeMatching.CapacityOf(volume) < VolumeMatching.RequestOf(claim) ? "requested PV is too small"
        : VolumeMatching.ClassOf(volume) != (VolumeMatching.ClassOf(claim) ?? "") ? "storageClassName does not match"
        : (volume.Spec.VolumeAttributesClassName ?? "") != (claim.Spec.VolumeAttributesClassName ?? "")
            ? "volumeAttributesClassName does not match"
        : VolumePhasePlan.DifferInMode(volume, claim) ? "incompatible volumeMode"
        : (claim.Spec.AccessModes ?? []).Except(volume.Spec.AccessModes ?? []).Any() ? "incompatible accessMode"
        : null;

    private static Plan Search(PersistentVolumeClaim claim, ClaimContext context, Moment now)
    {
        string? name = VolumeMatching.ClassOf(claim);
        StorageClass? found = context.Classes.FirstOrDefault(storageClass => storageClass.Metadata.Name == name);
        bool awaitsPod = VolumeMatching.AwaitsPod(found);
        if (Choose(claim, context.Volumes.Where(volume => !awaitsPod || volume.Spec.ClaimRef is not null))
            is { } volume)
        {
            return Bind(claim, volume);
        }

        // A volume that came with the claim gets its phase in a moment, and wakes the claim then.
        if (!awaitsPod && context.Volumes.Any(volume => volume is { Status.Phase: "Pending", Spec.ClaimRef: null }
            && VolumeMatching.ClassOf(volume) == (name ?? "")
            && now.Since(volume.Metadata.CreationTimestamp ?? now.Date) < PendingMax))
        {
            return new Plan { RequeueAfter = Grace };
        }

        if (name is null && VolumeMatching.DefaultOf(context.Classes) is { Metadata.Name: var defaultClass })
        {
            return new Plan
            {
                Writes = [StorageWrites.Change(claim, copy => copy.Spec.StorageClassName = defaultClass)],
            };
        }

        const string NoClass = "no persistent volumes available for this claim and no storage class is set";
        return awaitsPod && claim.Annotation(VolumeMatching.SelectedNodeAnnotation) is null
                ? AwaitPod(claim, context.Pods, now)
            : name is not { Length: > 0 } ? Wait(claim, PlannedEvent.Normal(claim, "FailedBinding", NoClass))
            : found is null ? FailProvisioning(claim, $"storageclass.storage.k8s.io \"{name}\" not found")
            : HandOver(claim, found.Provisioner);
    }

    /// <summary>
    /// One that is reserved for the claim; else the smallest of those with the fewest access modes, which leaves the
    /// others to claims that need them.
    /// </summary>
    private static PersistentVolume? Choose(PersistentVolumeClaim claim, IEnumerable<PersistentVolume> volumes) =>
        ClaimChoice.Among(
            volumes.Where(volume => VolumeMatching.Suits(volume, claim))
                .GroupBy(static volume => (
                    volume.Spec.ClaimRef is not { } named ? 2 : named.Uid.Length == 0 ? 1 : 0,
                    volume.Spec.AccessModes?.Distinct().Count() ?? 0,
                    VolumeMatching.CapacityOf(volume)))
                .MinBy(static equals => equals.Key) ?? Enumerable.Empty<PersistentVolume>(),
            claim);

    private static Plan AwaitPod(PersistentVolumeClaim claim, IEnumerable<Pod> pods, Moment now)
    {
        Pod[] waiting = [.. pods.Where(static pod => pod.Spec.NodeName.Length == 0 && !PodStates.HasEnded(pod))];
        TimeSpan left = Grace - now.Since(claim.Metadata.CreationTimestamp ?? now.Date);
        if (left > TimeSpan.Zero && !Array.Exists(waiting, static pod => pod.Status.Conditions is { Count: > 0 }))
        {
            return new Plan { RequeueAfter = left };
        }

        string names = string.Join(',', waiting.Select(static pod => pod.Metadata.Name).Order(StringComparer.Ordinal));
        string subject = $"{(waiting.Length == 1 ? "pod" : "pods")} {names}";
        return Wait(claim, waiting.Length == 0
            ? PlannedEvent.Normal(
                claim, "WaitForFirstConsumer", "waiting for first consumer to be created before binding")
            : PlannedEvent.Normal(claim, "WaitForPodScheduled", $"waiting for {subject} to be scheduled"));
    }

    private static Plan HandOver(PersistentVolumeClaim claim, string provisioner)
    {
        if (Provisioners.ProgramOf(provisioner) is not { } program)
        {
            return FailProvisioning(claim, $"no volume plugin matched name: {provisioner}");
        }

        if (claim.Annotation(Provisioners.Annotation) == program)
        {
            return Wait(claim, PlannedEvent.Normal(
                claim,
                "ExternalProvisioning",
                $"Waiting for a volume to be created either by the external provisioner '{program}' or manually by "
                + "the system administrator. If volume creation is delayed, please verify that the provisioner is "
                + "running and correctly registered."));
        }

        PersistentVolumeClaim copy = claim.Clone();
        Dictionary<string, string> annotations = copy.Metadata.Annotations ??= [];
        annotations[Provisioners.Annotation] = annotations[Provisioners.OldAnnotation] = program;
        if (program != provisioner)
        {
            annotations[Provisioners.MigratedAnnotation] = program;
        }

        return new Plan { Writes = [new Write.Update(copy)] };
    }

    /// <summary>
    /// The next step. A plan writes each object once, because a second write would have a stale resource version.
    /// </summary>
    private static Plan Bind(PersistentVolumeClaim claim, PersistentVolume volume)
    {
        if (!VolumeMatching.IsReservedFor(volume, claim) || volume.Spec.ClaimRef!.Uid.Length == 0)
        {
            return new Plan { Writes = [new Write.Update(VolumeMatching.Reserve(volume, claim))] };
        }

        Write[] ofClaim = VolumeMatching.IsBound(claim) ? SetBound(claim, volume) : [Complete(claim, volume)];
        return new Plan { Writes = [.. StorageWrites.SetPhase(volume, "Bound"), .. ofClaim] };
    }

    private static Write.Update Complete(PersistentVolumeClaim claim, PersistentVolume volume) =>
        StorageWrites.Change(claim, copy =>
        {
            (copy.Metadata.Annotations ??= [])[VolumeMatching.CompletedAnnotation] = "yes";
            if (copy.Spec.VolumeName.Length == 0)
            {
                copy.Spec.VolumeName = volume.Metadata.Name;
                copy.Metadata.Annotations.TryAdd(VolumeMatching.ByControllerAnnotation, "yes");
            }
        });

    /// <summary>Sets the capacity only on binding; after that, whoever expands the volume writes it.</summary>
    private static Write[] SetBound(PersistentVolumeClaim claim, PersistentVolume volume)
    {
        if (claim.Status.Phase == "Bound"
            && (claim.Status.AccessModes ?? []).SequenceEqual(volume.Spec.AccessModes ?? []))
        {
            return [];
        }

        PersistentVolumeClaim copy = claim.Clone();
        (copy.Status.Phase, copy.Status.AccessModes) = ("Bound", [.. volume.Spec.AccessModes ?? []]);
        if (claim.Status.Phase != "Bound")
        {
            copy.Status.Capacity = new() { ["storage"] = UsableCapacityOf(volume) };
        }

        if (claim.Status.Phase == "Pending")
        {
            copy.Status.CurrentVolumeAttributesClassName = volume.Spec.VolumeAttributesClassName;
        }

        return [new Write.UpdateStatus(copy)];
    }

    /// <summary>The volume may have grown for an earlier claim, and its file system not yet.</summary>
    private static Quantity UsableCapacityOf(PersistentVolume volume)
    {
        try
        {
            return volume.Annotation(PreResizeAnnotation) is { } before
                ? Quantity.Parse(before)
                : VolumeMatching.CapacityOf(volume);
        }
        catch (FormatException)
        {
            return VolumeMatching.CapacityOf(volume);
        }
    }

    private static Plan FailProvisioning(PersistentVolumeClaim claim, string why) =>
        Wait(claim, PlannedEvent.Warning(claim, "ProvisioningFailed", why));

    private static Plan Wait(PersistentVolumeClaim claim, PlannedEvent why) =>
        new() { Writes = SetUnbound(claim, "Pending"), Events = [why], RequeueAfter = StorageWrites.EventInterval };

    private static Plan SetLost(PersistentVolumeClaim claim, string reason, string message) => new()
    {
        Writes =
            [.. SetUnbound(claim, "Lost")
                .Select(write => write with { Done = PlannedEvent.Warning(claim, reason, message) })],
    };

    private static Write[] SetUnbound(PersistentVolumeClaim claim, string phase) => claim.Status.Phase == phase ? [] :
    [
        StorageWrites.ChangeStatus(claim, copy =>
        {
            (copy.Status.Phase, copy.Status.AccessModes, copy.Status.Capacity) = (phase, null, null);
            copy.Status.CurrentVolumeAttributesClassName = null;
        }),
    ];
}
