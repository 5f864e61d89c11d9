using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>Makes a pod's volumes before anything else, and keeps them up to date.</summary>
internal static class VolumePlan
{
    /// <summary>False if containers have to wait for the volumes.</summary>
    public static bool Add(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        if (!now.KeepsFiles && !Needed(now).Any())
        {
            return true;
        }

        VolumeWorkerState? volumes = now.State.Volumes;
        // A debug container may mount a volume that no other container does.
        if (volumes is null
            || (volumes.Failures == 0 && Needed(now).Any(volume => !volumes.Roots.ContainsKey(volume.Name))))
        {
            draft.Add(new PodStep.PrepareVolumes());
            return false;
        }

        if (volumes.ResyncAt <= now.Now || IsOutdated(volumes.WrittenFrom, now.Pod))
        {
            draft.Add(new PodStep.PrepareVolumes());
        }
        else
        {
            draft.Resync(volumes.ResyncAt);
        }

        return volumes.AreReady;
    }

    /// <summary>
    /// For a pod whose containers have ended. False while it holds volumes that outlive it: the API server must not
    /// forget the pod before, or its claims could be deleted and its volumes detached while they are mounted.
    /// </summary>
    public static bool AddRelease(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        VolumeWorkerState? volumes = now.State.Volumes;
        if (!now.KeepsFiles || volumes?.AreReleased == true || now.Spec.Volumes?.Exists(OutlivesPod) != true)
        {
            return true;
        }

        if (volumes?.IsReleasing == true && volumes.ResyncAt > now.Now)
        {
            draft.Resync(volumes.ResyncAt);
        }
        else
        {
            draft.Add(new PodStep.ReleaseVolumes());
        }

        return false;
    }

    /// <summary>
    /// For a pod that has finished. It may stay at the API server for long, while the scheduler gives the memory and
    /// the disk of its volumes to other pods.
    /// </summary>
    public static void AddClearing(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        if (now.KeepsFiles && now.Spec.Volumes is { Count: > 0 } && !now.State.AreVolumesCleared)
        {
            draft.Add(new PodStep.ClearVolumes());
        }
    }

    /// <summary>
    /// Whether the volume outlives the pod: mounted once from elsewhere, and released when the pod ends.
    /// </summary>
    public static bool OutlivesPod(Volume volume) => volume
        is { PersistentVolumeClaim: not null } or { Ephemeral: not null } or { Csi: not null } or { Nfs: not null };

    /// <summary>
    /// The volumes to prepare. One that no container uses is skipped, and may name an object that does not exist
    /// (kubernetes, pkg/kubelet/volumemanager/populator: processPodVolumes). Images are the runtime's to mount.
    /// </summary>
    public static IEnumerable<Volume> Needed(PodSituation now) =>
        (now.Spec.Volumes ?? [])
            .Where(volume =>
                (now.KeepsFiles || IsAwaited(volume)) && volume.Image is null && IsUsed(volume.Name, now.Spec));

    /// <summary>
    /// Whether the volume's object must exist even on a node that makes no files. The volume that the API server adds
    /// to every pod is left out: thousands of simulated pods would each ask for the same ConfigMap.
    /// </summary>
    private static bool IsAwaited(Volume volume) =>
        volume is { ConfigMap: not null } or { Secret: not null } or { PersistentVolumeClaim: not null }
            or { Ephemeral: not null }
        || (volume.Projected is not null && !volume.Name.StartsWith("kube-api-access-", StringComparison.Ordinal));

    private static bool IsUsed(string volume, PodSpec spec)
    {
        bool IsAmong(List<VolumeMount>? mounts, List<VolumeDevice>? devices) =>
            mounts?.Exists(mount => mount.Name == volume) == true
            || devices?.Exists(device => device.Name == volume) == true;

        return ContainerRules.AllOf(spec).Any(container => IsAmong(container.VolumeMounts, container.VolumeDevices))
            || spec.EphemeralContainers?.Exists(container => IsAmong(container.VolumeMounts, container.VolumeDevices))
                == true;
    }

    /// <summary>Whether anything that the downward API exposes has changed.</summary>
    private static bool IsOutdated(Pod? shown, Pod pod) => shown is not null && !ReferenceEquals(shown, pod)
        && (!AreEqual(shown.Metadata.Labels, pod.Metadata.Labels)
            || !AreEqual(shown.Metadata.Annotations, pod.Metadata.Annotations)
            || ContainerRules.AllOf(shown.Spec).Zip(ContainerRules.AllOf(pod.Spec))
                .Any(static both => Allocation.Changed(both.First.Resources, both.Second.Resources).Any()));

    private static bool AreEqual(Dictionary<string, string>? one, Dictionary<string, string>? other) =>
        (one ?? []).ToHashSet().SetEquals(other ?? []);
}
