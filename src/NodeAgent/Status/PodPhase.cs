using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Status;

/// <summary>
/// A pod's phase by the states of its containers (kubernetes, pkg/kubelet/kubelet_pods.go: getPhase).
/// </summary>
internal static class PodPhase
{
    public static string Of(PodSpec spec, PodStatus status, bool hasEnded)
    {
        List<ContainerStatus> init = status.InitContainerStatuses ?? [];
        List<ContainerStatus> main = status.ContainerStatuses ?? [];
        bool hasStarted = main.Exists(static one => EndOf(one) is not null || one.State.Running is not null);
        List<(Container Spec, ContainerStatus Status)> inits = [.. (spec.InitContainers ?? []).Zip(init)];
        if (inits.Exists(one => !ContainerRules.IsSidecar(one.Spec) && HasFailed(spec, one.Status)))
        {
            return PodPhases.Failed;
        }

        bool isInitializing = inits.Exists(one => ContainerRules.IsSidecar(one.Spec)
            ? !hasStarted && one.Status.Started != true && EndOf(one.Status) is null
            : EndOf(one.Status) is null);
        if (isInitializing || main.Exists(static one => one.State.Running is null && EndOf(one) is null))
        {
            return PodPhases.Pending;
        }

        bool isRunning = main.Exists(static one => one.State.Running is not null)
            || inits.Exists(static one => ContainerRules.IsSidecar(one.Spec) && one.Status.State.Running is not null);
        return isRunning || (!hasEnded && main.Exists(one => ContainerRules.RestartsAfter(spec, EndOf(one)!.ExitCode)))
            ? PodPhases.Running
            : main.TrueForAll(static one => one.State.Terminated is { ExitCode: 0 }) ? PodPhases.Succeeded
            : PodPhases.Failed;
    }

    private static bool HasFailed(PodSpec spec, ContainerStatus status) =>
        EndOf(status) is { ExitCode: not 0 } && !ContainerRules.RepeatsInit(spec);

    /// <summary>How a container ended that does not run now; null if it was not started yet.</summary>
    private static ContainerStateTerminated? EndOf(ContainerStatus status) =>
        status.State.Running is not null ? null
        : status.State.Terminated ?? status.LastState.Terminated;
}
