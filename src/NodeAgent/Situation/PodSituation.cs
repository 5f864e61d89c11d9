using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Situation;

/// <summary>All that a plan for a pod depends on.</summary>
internal sealed record PodSituation
{
    /// <summary>
    /// As the API server has it, with the status that was last reported and the resources that the node has granted.
    /// Not to be changed.
    /// </summary>
    public required Pod Pod { get; init; }

    /// <summary>The API server has no such pod any more.</summary>
    public bool IsDeleted { get; init; }

    public required RuntimePod Runtime { get; init; }

    public PodWorkerState State { get; init; } = PodWorkerState.Empty;

    /// <summary>The node keeps files of its pods.</summary>
    public bool KeepsFiles { get; init; }

    /// <summary>The pod's containers were started from another data directory, whose files nobody updates.</summary>
    public bool HasStaleMounts { get; init; }

    /// <summary>The pod's sandbox is in a pod network that another one has replaced, so nobody reaches it.</summary>
    public bool IsStranded { get; init; }

    /// <summary>The pod has devices that are not released yet.</summary>
    public bool HoldsDevices { get; init; }

    /// <summary>The state of the devices that it has from plugins, by container; null if it has none.</summary>
    public ILookup<string, ResourceStatus>? DeviceHealth { get; init; }

    /// <summary>The API server keeps the fields of the status that came with Kubernetes 1.36.</summary>
    public bool ReportsNewFields { get; init; }

    /// <summary>"containerd": the scheme of container ids.</summary>
    public string RuntimeName { get; init; } = "";

    /// <summary>The node's addresses, the main one first.</summary>
    public IReadOnlyList<string> HostAddresses { get; init; } = [];

    /// <summary>By the monotonic clock, as all times of plans and of the worker's state are.</summary>
    public required DateTimeOffset Now { get; init; }

    /// <summary>By the wall clock, as all times of the status and of the runtime are.</summary>
    public required DateTimeOffset WallTime { get; init; }

    /// <summary>When the node first saw the pod, by the wall clock.</summary>
    public DateTimeOffset SeenAt { get; init; }

    public PodSpec Spec => Pod.Spec;

    /// <summary>Where the containers can be reached; empty if nowhere.</summary>
    public string PodAddress =>
        (Spec.HostNetwork ? HostAddresses : Runtime.ReadySandbox?.Addresses) is [var main, ..] ? main : "";

    /// <summary>When the pod has run for as long as it may.</summary>
    public DateTimeOffset? ActiveUntil => Spec.ActiveDeadlineSeconds is { } seconds && Pod.Status.StartTime is { } start
        ? SteadyTimeOf(start).AddSeconds(seconds) : null;

    /// <summary>Why the node terminates the pod; null if it does not.</summary>
    public PodTermination? Termination => State.Termination ?? (ActiveUntil <= Now ? PodTermination.Expired : null);

    /// <summary>How long the containers may take when the whole pod ends.</summary>
    public TimeSpan Grace => State.Termination?.Grace ?? ContainerRules.GraceOf(Pod);

    public bool HasFinished => Pod.Status.Phase is PodPhases.Succeeded or PodPhases.Failed;

    /// <summary>A pod that must run only once has run, and the runtime has lost it.</summary>
    public bool IsLost => ContainerRules.RunsOnce(Spec) && (Runtime.IsEmpty ? ContainerRules.HasRun(Pod) : IsCutShort);

    public bool IsTerminating =>
        IsDeleted || Pod.Metadata.DeletionTimestamp is not null || HasFinished || Termination is not null || IsLost;

    /// <summary>The sandbox has ended after the first container's start, and before the last one's.</summary>
    private bool IsCutShort => Runtime is { ReadySandbox: null, Containers.Count: > 0 }
        && PodRestart.Pending(this).Length == 0
        && (Spec.Containers ?? []).Exists(
            container => Runtime.Latest(container.Name) is null or { State: ContainerRunState.Created });

    /// <summary>
    /// Converts a past wall clock time to monotonic time. The result is kept from when it was first seen, so that
    /// setting the clock changes no duration.
    /// </summary>
    public DateTimeOffset SteadyTimeOf(DateTimeOffset past) =>
        State.SteadyTimes.TryGetValue(past, out DateTimeOffset known) ? known
        : past < WallTime ? Now - (WallTime - past)
        : Now;

    /// <summary>What a running container has of its spec; null for one that does not run.</summary>
    public AppliedSpec? AppliedTo(string container) =>
        Runtime.Latest(container) is { IsRunning: true } last && State[container].Applied is { } applied
            && applied.ContainerId == last.Id ? applied : null;
}
