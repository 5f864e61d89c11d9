using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>
/// Runs the init containers one after another. Sidecars among them stay, and the next one begins when they have started
/// (kubernetes, pkg/kubelet/kuberuntime/kuberuntime_container.go: computeInitContainerActions).
/// </summary>
internal static class InitPlan
{
    /// <summary>An init container has failed, and the pod does not repeat it.</summary>
    public static bool HasFailed(PodSituation now) => (now.Spec.InitContainers ?? []).Exists(container =>
        PodRestart.Current(now, container.Name) is { HasFailed: true } last
        && !ContainerRestarts.RestartsAfter(now.Spec, container, last.ExitCode));

    /// <summary>For a pod that has not failed.</summary>
    public static InitProgress Add(PlanDraft draft, RuntimeSandbox sandbox)
    {
        PodSituation now = draft.Situation;
        // Main containers of an earlier sandbox do not count: a new one is initialized again.
        bool isInitialized = now.Runtime.Containers.Any(container => container.SandboxId == sandbox.Id
            && now.Spec.Containers?.Exists(main => main.Name == container.Name) == true
            && !PodRestart.IsVoid(now, container));
        foreach (Container container in now.Spec.InitContainers ?? [])
        {
            RuntimeContainer? last = PodRestart.Current(now, container.Name);
            if (last?.SandboxId != sandbox.Id)
            {
                last = null;
            }

            InitProgress progress = ContainerRules.IsSidecar(container) ? AddSidecar(draft, container, last)
                : isInitialized ? InitProgress.Done
                : AddInit(draft, container, last);
            if (progress != InitProgress.Done && !isInitialized)
            {
                return progress;
            }
        }

        return InitProgress.Done;
    }

    private static InitProgress AddInit(PlanDraft draft, Container container, RuntimeContainer? last)
    {
        if (last is { HasSucceeded: true })
        {
            return InitProgress.Done;
        }

        if (last is not { IsRunning: true })
        {
            draft.Start(container.Name);
        }

        return InitProgress.InProgress;
    }

    private static InitProgress AddSidecar(PlanDraft draft, Container container, RuntimeContainer? last)
    {
        if (last is not { IsRunning: true })
        {
            draft.Start(container.Name);
            return InitProgress.InProgress;
        }

        ProbeResults? probes = draft.Situation.State[container.Name].Probes;
        return !draft.ReplaceIfNeeded(container, last, restarts: true)
            && ContainerRules.HasStarted(container, last, probes) ? InitProgress.Done : InitProgress.InProgress;
    }
}
