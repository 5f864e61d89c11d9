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
        if (volumes is null || volumes.LookAgainAt <= now.Now || IsOutdated(volumes.Shown, now.Pod))
        {
            draft.Add(new PodStep.PrepareVolumes());
        }
        else
        {
            draft.LookAgain(volumes.LookAgainAt);
        }

        return volumes?.AreReady == true;
    }

    /// <summary>
    /// The volumes whose objects must exist even on a node that makes no files. The one that the API server adds to
    /// every pod is left out: thousands of simulated pods would each ask for the same ConfigMap.
    /// </summary>
    public static IEnumerable<Volume> Awaited(PodSpec spec) => (spec.Volumes ?? []).Where(static one =>
        one is { ConfigMap: not null } or { Secret: not null } or { PersistentVolumeClaim: not null }
        || (one.Projected is not null && !one.Name.StartsWith("kube-api-access-", StringComparison.Ordinal)));

    /// <summary>Something has changed that a pod can learn of itself.</summary>
    private static bool IsOutdated(Pod? shown, Pod pod) => shown is not null && !ReferenceEquals(shown, pod)
        && (!AreEqual(shown.Metadata.Labels, pod.Metadata.Labels)
            || !AreEqual(shown.Metadata.Annotations, pod.Metadata.Annotations)
            || ContainerRules.AllOf(shown.Spec).Zip(ContainerRules.AllOf(pod.Spec))
                .Any(static both => Allocation.Changed(both.First.Resources, both.Second.Resources).Any()));

    private static bool AreEqual(Dictionary<string, string>? one, Dictionary<string, string>? other) =>
        (one ?? []).ToHashSet().SetEquals(other ?? []);
}
