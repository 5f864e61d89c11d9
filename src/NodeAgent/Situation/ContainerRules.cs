using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Situation;

/// <summary>What a pod's spec says of its containers.</summary>
internal static class ContainerRules
{
    private const string Always = "Always";

    /// <summary>Whether an init container runs beside the main containers.</summary>
    public static bool IsSidecar(Container container) => container.RestartPolicy == Always;

    /// <summary>Init containers, then main ones.</summary>
    public static IEnumerable<Container> AllOf(PodSpec spec) =>
        (spec.InitContainers ?? []).Concat(spec.Containers ?? []);

    /// <summary>Sidecars, then main containers: the init containers that run to completion are left out.</summary>
    public static IEnumerable<Container> LongRunningOf(PodSpec spec) =>
        (spec.InitContainers ?? []).Where(IsSidecar).Concat(spec.Containers ?? []);

    /// <summary>What the status says of a container of any sort; null if nothing.</summary>
    public static ContainerStatus? StatusOf(PodStatus status, string name) =>
        StatusesIn(status).FirstOrDefault(status => status.Name == name);

    public static IEnumerable<ContainerStatus> StatusesIn(PodStatus status) => (status.InitContainerStatuses ?? [])
        .Concat(status.ContainerStatuses ?? []).Concat(status.EphemeralContainerStatuses ?? []);

    /// <summary>For a container that the runtime lacks. A status without an ID has counted the loss already.</summary>
    public static int NextAttempt(ContainerStatus? status) =>
        status is { ContainerID.Length: > 0 } ? status.RestartCount + 1 : status?.RestartCount ?? 0;

    /// <summary>By its status, some container of the pod has been started.</summary>
    public static bool HasRun(Pod pod) => StatusesIn(pod.Status).Any(static status =>
        status.State is not { Running: null, Terminated: null } || status.LastState.Terminated is not null);

    /// <summary>
    /// A container that does not run is to be started (kubernetes, pkg/kubelet/container/helpers.go:
    /// ShouldContainerBeRestarted).
    /// </summary>
    public static bool ShouldStart(PodSpec spec, Container container, RuntimeContainer? last) => last switch
    {
        null => true,
        { IsRunning: true } => false,
        { State: ContainerRunState.Exited } => ContainerRestarts.RestartsAfter(spec, container, last.ExitCode),
        _ => true,
    };

    /// <summary>No main container is ever started again.</summary>
    public static bool RunsOnce(PodSpec spec) =>
        spec.Containers?.Exists(container => ContainerRestarts.MayRestart(spec, container)) != true;

    /// <summary>The startup probe has passed, or there is none.</summary>
    public static bool HasStarted(Container container, RuntimeContainer last, ProbeResults? probes) =>
        last.IsRunning && (container.StartupProbe is null || Of(last, probes)?.Startup == true);

    /// <summary>The verdicts, if they are about this attempt.</summary>
    public static ProbeResults? Of(RuntimeContainer last, ProbeResults? probes) =>
        probes?.ContainerId == last.Id ? probes : null;

    /// <summary>Null for a container that may run on; else which probe it failed.</summary>
    public static string? FailedProbe(RuntimeContainer last, ProbeResults? probes) => Of(last, probes) switch
    {
        { Liveness: false } => "liveness",
        { Startup: false } => "startup",
        _ => null,
    };

    /// <summary>How long a container of a pod may take to end.</summary>
    public static TimeSpan GraceOf(Pod pod) => Seconds.ToTimeSpan(
        pod.Metadata.DeletionGracePeriodSeconds ?? pod.Spec.TerminationGracePeriodSeconds ?? 30);
}
