using System.Collections.Immutable;

namespace Keelson.NodeAgent.Situation;

/// <summary>
/// What the agent knows of a pod, and neither the API server nor the runtime does. Lost with the agent.
/// </summary>
internal sealed record PodWorkerState
{
    public static PodWorkerState Empty { get; } = new();

    public ImmutableDictionary<string, ContainerWorkerState> Containers { get; init; } =
        ImmutableDictionary<string, ContainerWorkerState>.Empty;

    /// <summary>Null until the pod's volumes were made for the first time, or failed to be.</summary>
    public VolumeWorkerState? Volumes { get; init; }

    /// <summary>The pod has finished, and its volumes are gone. Its containers and logs stay.</summary>
    public bool AreVolumesCleared { get; init; }

    /// <summary>When to try again; null unless releasing its devices has failed.</summary>
    public DateTimeOffset? ReleaseDevicesAt { get; init; }

    /// <summary>When to read again the objects that a restart needs; null if they were never read.</summary>
    public DateTimeOffset? RefreshInputsAt { get; init; }

    /// <summary>The sandbox that was stopped last. One that ended by itself looks the same at the runtime.</summary>
    public string StoppedSandbox { get; init; } = "";

    /// <summary>Why the last sandbox could not be made; null if it could.</summary>
    public StartError? SandboxError { get; init; }

    /// <summary>Why the node terminates the pod; null if it does not.</summary>
    public PodTermination? Termination { get; init; }

    /// <summary>The containers and logs go when the pod has ended, not when it is deleted.</summary>
    public bool FreesDisk { get; init; }

    /// <summary>What runs the pod's containers can make mounts below a volume read-only too.</summary>
    public bool HasRecursiveReadOnlyMounts { get; init; }

    /// <summary>What the node has granted the pod as a whole; null until the pod is first observed.</summary>
    public ResourceRequirements? AllocatedToPod { get; init; }

    /// <summary>The resources of the pod as a whole, as its control group has them.</summary>
    public ResourceRequirements? AppliedToPod { get; init; }

    public ResizeWorkerState Resize { get; init; } = new();

    /// <summary>Maps the wall clock times that durations count from to monotonic times.</summary>
    public ImmutableDictionary<DateTimeOffset, DateTimeOffset> SteadyTimes { get; init; } =
        ImmutableDictionary<DateTimeOffset, DateTimeOffset>.Empty;

    /// <summary>Never null.</summary>
    public ContainerWorkerState this[string container] =>
        Containers.GetValueOrDefault(container, ContainerWorkerState.Empty);

    public PodWorkerState With(string container, Func<ContainerWorkerState, ContainerWorkerState> change) =>
        this with { Containers = Containers.SetItem(container, change(this[container])) };

    /// <summary>Takes the probes' verdicts from a later state. Returns this instance if they are the same.</summary>
    public PodWorkerState WithProbesOf(PodWorkerState later) => later.Containers
        .Where(pair => pair.Value.Probes != this[pair.Key].Probes)
        .Aggregate(this, static (all, one) => all.With(one.Key, old => old with { Probes = one.Value.Probes }));
}
