using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>A call, or a short series of calls, that changes a pod at the runtime.</summary>
internal abstract record PodStep
{
    private PodStep()
    {
    }

    /// <summary>Makes the pod's volumes, or brings them up to date.</summary>
    public sealed record PrepareVolumes : PodStep;

    /// <summary>Unmounts the volumes that outlive the pod from its folder.</summary>
    public sealed record ReleaseVolumes : PodStep;

    /// <summary>Removes the volumes that end with the pod.</summary>
    public sealed record ClearVolumes : PodStep;

    /// <summary>Removes the pod's files.</summary>
    public sealed record RemoveVolumes : PodStep;

    /// <summary>Gives the pod's devices back to their plugins.</summary>
    public sealed record ReleaseDevices : PodStep;

    /// <summary>Reads the objects that a restart of a container would need.</summary>
    public sealed record RefreshInputs : PodStep;

    public sealed record RunSandbox(int Attempt) : PodStep;

    public sealed record StopSandbox(string Id) : PodStep;

    public sealed record RemoveSandbox(string Id) : PodStep;

    /// <summary>Gets the image, creates the container and starts it.</summary>
    /// <param name="Name">The name in the spec.</param>
    /// <param name="Attempt">How often it was started before.</param>
    /// <param name="Crash">The backoff after its next exit.</param>
    public sealed record StartContainer(string Name, int Attempt, ContainerBackoff Crash) : PodStep;

    /// <param name="Container">A container that may run.</param>
    /// <param name="Grace">How long it may take to end.</param>
    /// <param name="Why">For the event; empty when the whole pod ends.</param>
    public sealed record StopContainer(RuntimeContainer Container, TimeSpan Grace, string Why) : PodStep
    {
        /// <summary>
        /// The container's preStop hook runs at once, but it gets the stop signal only after the containers before it
        /// have exited.
        /// </summary>
        public bool WaitsForTurn { get; init; }
    }

    /// <summary>Gives the pod's control group, and these running containers, the resources of the spec.</summary>
    public sealed record Resize(IReadOnlyList<Container> Containers) : PodStep;

    public sealed record RemoveContainer(string Id) : PodStep;
}
