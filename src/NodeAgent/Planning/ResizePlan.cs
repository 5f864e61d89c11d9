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
        Container[] outdated = [.. Allocation.Outdated(now)];
        if (outdated.Length == 0)
        {
            return false;
        }

        if (now.Memory.Resize.Fault is { } fault && fault.RetryAt > now.Now)
        {
            draft.Resync(fault.RetryAt);
            return false;
        }

        Container[] restarted = Array.FindAll(outdated, one => NeedsRestart(now, one));
        foreach (Container one in restarted)
        {
            draft.Stop(one, $"Container {one.Name} resize requires restart");
        }

        draft.Add(new PodStep.Resize([.. outdated.Except(restarted)]));
        Array.ForEach(restarted, one => draft.Start(one.Name));
        return true;
    }

    private static bool NeedsRestart(PodSituation now, Container container) => container.ResizePolicy?.Exists(one =>
        one.RestartPolicy == "RestartContainer"
        && Allocation.ChangesOf(now, container).Contains(one.ResourceName)) == true;
}
