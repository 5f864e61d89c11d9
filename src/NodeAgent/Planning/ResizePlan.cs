using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>
/// Gives running containers the resources that the node has granted (kubernetes,
/// pkg/kubelet/kuberuntime/kuberuntime_manager.go: computePodResizeAction).
/// </summary>
internal static class ResizePlan
{
    /// <summary>True if there is something to do now.</summary>
    public static bool Add(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        if (!Allocation.IsInProgress(now))
        {
            return false;
        }

        if (now.State.Resize.Error is { } error && error.RetryAt > now.Now)
        {
            draft.Resync(error.RetryAt);
            return false;
        }

        Container[] outdated = [.. Allocation.Outdated(now)];
        Container[] restarted = Array.FindAll(outdated, container => NeedsRestart(now, container));
        foreach (Container candidate in restarted)
        {
            draft.Stop(candidate, $"Container {candidate.Name} resize requires restart");
        }

        draft.Add(new PodStep.Resize([.. outdated.Except(restarted)]));
        Array.ForEach(restarted, container => draft.Start(container.Name));
        return true;
    }

    private static bool NeedsRestart(PodSituation now, Container container) => container.ResizePolicy?.Exists(policy =>
        policy.RestartPolicy == "RestartContainer"
        && Allocation.ChangesOf(now, container).Contains(policy.ResourceName)) == true;
}
