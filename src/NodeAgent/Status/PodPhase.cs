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
        bool hasStarted = main.Exists(static status => EndOf(status) is not null || status.State.Running is not null);
        List<(Container Spec, ContainerStatus Status)> inits = [.. (spec.InitContainers ?? []).Zip(init)];
        if (inits.Exists(entry => !ContainerRules.IsSidecar(entry.Spec) && HasFailed(spec, entry.Spec, entry.Status)))
        {
            return PodPhases.Failed;
        }

        bool isInitializing = inits.Exists(entry => ContainerRules.IsSidecar(entry.Spec)
            ? !hasStarted && entry.Status.Started != true && EndOf(entry.Status) is null
            : EndOf(entry.Status) is null);
        if (isInitializing || main.Exists(static status => status.State.Running is null && EndOf(status) is null))
        {
            return PodPhases.Pending;
        }

        bool isRunning = main.Exists(static status => status.State.Running is not null)
            || inits.Exists(
                static entry => ContainerRules.IsSidecar(entry.Spec) && entry.Status.State.Running is not null);
        return isRunning
            || (!hasEnded && main.Exists(status => Restarts(spec, status)))
            ? PodPhases.Running
            : main.TrueForAll(static status => status.State.Terminated is { ExitCode: 0 }) ? PodPhases.Succeeded
            : PodPhases.Failed;
    }

    private static bool HasFailed(PodSpec spec, Container container, ContainerStatus status) =>
        EndOf(status) is { ExitCode: not 0 and var code } && !ContainerRestarts.RestartsAfter(spec, container, code);

    private static bool Restarts(PodSpec spec, ContainerStatus status) => ContainerRestarts.RestartsAfter(
        spec, spec.Containers!.Find(container => container.Name == status.Name)!, EndOf(status)!.ExitCode);

    /// <summary>How a container ended that does not run now; null if it was not started yet.</summary>
    private static ContainerStateTerminated? EndOf(ContainerStatus status) =>
        status.State.Running is not null ? null
        : status.State.Terminated ?? status.LastState.Terminated;
}
