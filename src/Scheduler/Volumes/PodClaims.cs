using Keelson.Client;
using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Volumes;

/// <summary>
/// The claims of a pod and their volumes (scheduler, plugins/volumebinding: PreFilter). They are not among its needs,
/// because pods of one template may have different ones.
/// </summary>
internal sealed class PodClaims
{
    public PodClaims(Pod pod, StorageLookup storage, FreeVolumes free)
    {
        (Volume Source, PersistentVolumeClaim? Claim)[] all =
        [
            .. (pod.Spec.Volumes ?? []).Where(IsClaim).Select(volume => (volume, storage.Claim(KeyOf(pod, volume)))),
        ];
        // Missing non-ephemeral claims come first: upstream's VolumeRestrictions runs first and reports those.
        Problem = all.OrderByDescending(static entry => entry is { Claim: null, Source.Ephemeral: null })
            .Select(entry => Validate(pod, entry.Source, entry.Claim))
            .FirstOrDefault(static error => error is not null);
        All = [.. all.Select(static entry => entry.Claim).OfType<PersistentVolumeClaim>().DistinctBy(ObjectKey.Of)];
        foreach (PersistentVolumeClaim claim in All.OrderBy(VolumeMatching.IsBound))
        {
            Add(claim, storage, free);
        }
    }

    /// <summary>Why no node at all can run the pod; null if some may.</summary>
    public string? Problem { get; private set; }

    public IReadOnlyList<PersistentVolumeClaim> All { get; }

    /// <summary>The volumes of the claims that are bound.</summary>
    public List<PersistentVolume> Volumes { get; } = [];

    /// <summary>The claims that get their volumes when the pod has a node.</summary>
    public List<UnboundClaim> Unbound { get; } = [];

    public static bool HasAny(Pod pod) => pod.Spec.Volumes?.Exists(IsClaim) == true;

    public static IEnumerable<ObjectKey> KeysOf(Pod pod) =>
        HasAny(pod) ? pod.Spec.Volumes!.Where(IsClaim).Select(volume => KeyOf(pod, volume)) : [];

    private static bool IsClaim(Volume volume) =>
        volume.PersistentVolumeClaim is not null || volume.Ephemeral is not null;

    private static ObjectKey KeyOf(Pod pod, Volume volume) =>
        new(pod.Metadata.Namespace, volume.PersistentVolumeClaim?.ClaimName ?? $"{pod.Metadata.Name}-{volume.Name}");

    private static string? Validate(Pod pod, Volume source, PersistentVolumeClaim? claim)
    {
        string subject = $"persistentvolumeclaim \"{KeyOf(pod, source).Name}\"";
        bool isEphemeral = source.Ephemeral is not null;
        return claim switch
        {
            null when isEphemeral => $"waiting for ephemeral volume controller to create the {subject}",
            null => $"{subject} not found",
            { Status.Phase: "Lost" } => $"{subject} bound to non-existent persistentvolume \"{claim.Spec.VolumeName}\"",
            { Metadata.DeletionTimestamp: not null } => $"{subject} is being deleted",
            _ => isEphemeral ? VolumeMatching.FaultOfEphemeral(pod, claim) : null,
        };
    }

    private void Add(PersistentVolumeClaim claim, StorageLookup storage, FreeVolumes free)
    {
        string name = claim.Spec.VolumeName;
        bool isBound = VolumeMatching.IsBound(claim);
        if (isBound && storage.Volume(name) is { } volume)
        {
            Volumes.Add(volume);
        }
        else if (name.Length == 0
            && storage.Class(VolumeMatching.ClassOf(claim) ?? "") is var its && VolumeMatching.AwaitsPod(its))
        {
            Unbound.Add(new(claim, its, storage, free, All.Count(static each => !VolumeMatching.IsBound(each))));
        }
        else
        {
            Problem ??= isBound
                ? $"persistentvolume \"{name}\" not found"
                : "pod has unbound immediate PersistentVolumeClaims";
        }
    }
}
