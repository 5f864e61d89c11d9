using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>Makes a pod's volumes before anything else, and keeps them up to date.</summary>
internal static class VolumePlan
{
    /// <summary>False if containers have to wait for them.</summary>
    public static bool Add(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        if (!now.KeepsFiles && !Awaited(now.Spec).Any())
        {
            return true;
        }

        VolumeMemory? volumes = now.Memory.Volumes;
        if (volumes is null || volumes.ResyncAt <= now.Now || IsOutdated(volumes.WrittenFrom, now.Pod))
        {
            draft.Add(new PodStep.PrepareVolumes());
        }
        else
        {
            draft.Resync(volumes.ResyncAt);
        }

        return volumes?.AreReady == true;
    }

    /// <summary>
    /// For a pod whose containers have ended. False while it holds volumes that outlive it: the API server must not
    /// forget the pod before, or its claims could be deleted and its volumes detached while they are mounted.
    /// </summary>
    public static bool AddRelease(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        VolumeMemory? volumes = now.Memory.Volumes;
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
    /// Whether the volume outlives the pod: mounted once from elsewhere, and released when the pod ends.
    /// </summary>
    public static bool OutlivesPod(Volume volume) => volume
        is { PersistentVolumeClaim: not null } or { Ephemeral: not null } or { Csi: not null } or { Nfs: not null };

    /// <summary>
    /// The volumes whose objects must exist even on a node that makes no files. The one that the API server adds to
    /// every pod is left out: thousands of simulated pods would each ask for the same ConfigMap.
    /// </summary>
    public static IEnumerable<Volume> Awaited(PodSpec spec) => (spec.Volumes ?? []).Where(static one =>
        one is { ConfigMap: not null } or { Secret: not null } or { PersistentVolumeClaim: not null }
            or { Ephemeral: not null }
        || (one.Projected is not null && !one.Name.StartsWith("kube-api-access-", StringComparison.Ordinal)));

    /// <summary>Whether anything that the downward API exposes has changed.</summary>
    private static bool IsOutdated(Pod? shown, Pod pod) => shown is not null && !ReferenceEquals(shown, pod)
        && (!AreEqual(shown.Metadata.Labels, pod.Metadata.Labels)
            || !AreEqual(shown.Metadata.Annotations, pod.Metadata.Annotations)
            || ContainerRules.AllOf(shown.Spec).Zip(ContainerRules.AllOf(pod.Spec))
                .Any(static both => Allocation.Changed(both.First.Resources, both.Second.Resources).Any()));

    private static bool AreEqual(Dictionary<string, string>? one, Dictionary<string, string>? other) =>
        (one ?? []).ToHashSet().SetEquals(other ?? []);
}
