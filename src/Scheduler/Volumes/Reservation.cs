using Keelson.Client;
using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Volumes;

/// <summary>A pod that has its node, and is bound to it when its claims have their volumes.</summary>
internal sealed class Reservation
{
    /// <summary>Each claim with the name of the volume that it gets; null if one is to be made.</summary>
    private readonly (PersistentVolumeClaim Claim, string? Volume)[] _claims;

    /// <param name="choices">Each claim with the volume that it gets; null if one is to be made.</param>
    public Reservation(
        Pod pod, string node, IReadOnlyList<(PersistentVolumeClaim Claim, PersistentVolume? Volume)> choices)
    {
        (Pod, Node) = (pod, node);
        _claims = [.. choices.Select(static choice => (choice.Claim, choice.Volume?.Metadata.Name))];
        Writes =
        [
            // Existing volumes first: their writes may conflict, and provisioning cannot be undone.
            .. choices.OrderBy(static choice => choice.Volume is null)
                .Select(entry => WriteFor(entry.Claim, entry.Volume)).OfType<KubernetesObject>(),
        ];
    }

    public Pod Pod { get; }

    public string Node { get; }

    /// <summary>The volumes and claims to write, each with the resource version that it was read at.</summary>
    public IReadOnlyList<KubernetesObject> Writes { get; }

    /// <summary>The objects whose changes may end the wait.</summary>
    public IEnumerable<ObjectKey> Keys => _claims.Select(static claim => ObjectKey.Of(claim.Claim))
        .Concat(_claims.Select(static claim => claim.Volume).OfType<string>()
        .Select(static name => new ObjectKey("", name)));

    /// <summary>Why the pod has to be placed anew (scheduler, plugins/volumebinding: checkBindings).</summary>
    /// <param name="storage">With what was written and has not arrived.</param>
    /// <param name="node">Null if the node is gone.</param>
    public string? FindError(StorageLookup storage, Node? node) => node is null
        ? $"failed to get node \"{Node}\": node \"{Node}\" not found"
        : _claims.Select(claim => Validate(claim.Claim, claim.Volume, storage, node)).OfType<string>().FirstOrDefault();

    /// <summary>
    /// Unlike upstream, which polls once a second, this waits for the Bound phase: nodes warn without it.
    /// </summary>
    /// <param name="stored">Nothing but what the server has.</param>
    public bool IsComplete(StorageLookup stored) => Array.TrueForAll(
        _claims,
        entry => stored.Claim(ObjectKey.Of(entry.Claim)) is { Status.Phase: "Bound" } claim
            && VolumeMatching.IsBound(claim)
            && stored.Volume(claim.Spec.VolumeName) is { } volume && VolumeMatching.IsReservedFor(volume, claim));

    private static string? Validate(PersistentVolumeClaim chosen, string? volume, StorageLookup storage, Node node)
    {
        string name = chosen.Metadata.Name;
        if (storage.Claim(ObjectKey.Of(chosen)) is not { Metadata.DeletionTimestamp: null } claim
            || claim.Metadata.Uid != chosen.Metadata.Uid)
        {
            return $"failed to check binding: persistentvolumeclaim \"{name}\" was deleted";
        }

        if (VolumeMatching.IsBound(claim))
        {
            return storage.Volume(claim.Spec.VolumeName) is not { } bound || new VolumeReach(bound).Has(node) ? null
                : $"pv \"{bound.Metadata.Name}\" node affinity doesn't match node \"{node.Metadata.Name}\": "
                    + "no matching NodeSelectorTerms";
        }

        if (volume is not null)
        {
            return storage.Volume(volume)?.Spec.ClaimRef?.Uid == claim.Metadata.Uid ? null
                : $"ClaimRef got reset for pv \"{volume}\"";
        }

        // A provisioner removes the annotation to signal that it cannot provision on this node.
        return SelectedNodeOf(claim) == node.Metadata.Name ? null : $"provisioning failed for PVC \"{name}\"";
    }

    private static string? SelectedNodeOf(PersistentVolumeClaim claim) =>
        claim.Metadata.Annotations?.GetValueOrDefault(VolumeMatching.SelectedNodeAnnotation);

    /// <summary>Null if the choice was written before, for another pod of the claim or at an earlier attempt.</summary>
    private KubernetesObject? WriteFor(PersistentVolumeClaim claim, PersistentVolume? volume)
    {
        if (volume is not null)
        {
            return volume.Spec.ClaimRef?.Uid == claim.Metadata.Uid ? null : VolumeMatching.Reserve(volume, claim);
        }

        PersistentVolumeClaim copy = claim.Clone();
        return (copy.Metadata.Annotations ??= []).TryAdd(VolumeMatching.SelectedNodeAnnotation, Node) ? copy : null;
    }
}
