using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>
/// Makes a sandbox for a pod that has none, or whose last one has ended: the node was restarted, for example
/// (kubernetes, pkg/kubelet/kuberuntime/util/util.go: PodSandboxChanged).
/// </summary>
internal static class SandboxPlan
{
    public static void Add(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        foreach (RuntimeContainer left in now.Runtime.Containers.Where(static container => container.IsRunning))
        {
            draft.Add(new PodStep.StopContainer(left, ContainerRules.GraceOf(now.Pod), ""));
        }

        if (!IsNeeded(now))
        {
            return;
        }

        if (now.State.SandboxError is { } error && error.RetryAt > now.Now)
        {
            draft.Resync(error.RetryAt);
            return;
        }

        if (now.Runtime.Sandboxes is [var last, ..])
        {
            // The last sandbox may still hold the pod's address.
            draft.Add(new PodStep.StopSandbox(last.Id));
        }

        draft.Add(new PodStep.RunSandbox(now.Runtime.Sandboxes is [var newest, ..] ? newest.Attempt + 1 : 0));
    }

    /// <summary>For a finished pod. A sandbox that ended by itself holds its address until it is stopped.</summary>
    public static void AddRelease(PlanDraft draft)
    {
        if (draft.Situation.Runtime.Sandboxes is [var last, ..] && last.Id != draft.Situation.State.StoppedSandbox)
        {
            draft.Add(new PodStep.StopSandbox(last.Id));
        }
    }

    /// <summary>A pod whose work is done needs no further sandbox.</summary>
    private static bool IsNeeded(PodSituation now)
    {
        IReadOnlyList<RuntimeContainer> containers = now.Runtime.Containers;
        List<Container> main = now.Spec.Containers ?? [];
        return containers.Count == 0
            || ((!ContainerRules.RunsOnce(now.Spec) || PodRestart.Pending(now).Length > 0) && !InitPlan.HasFailed(now)
                && (main.Exists(container =>
                        ContainerRules.ShouldStart(now.Spec, container, Ended(PodRestart.Current(now, container.Name))))
                    || !main.Exists(container => now.Runtime.Latest(container.Name) is not null)));
    }

    /// <summary>Without its sandbox a container has ended, even if the runtime has not noticed.</summary>
    private static RuntimeContainer? Ended(RuntimeContainer? container) => container is { IsRunning: true }
        ? container with { State = ContainerRunState.Unknown } : container;
}
