namespace Keelson.NodeAgent.Runtime;

/// <summary>A container as the runtime reports it: CRI's Container and ContainerStatus.</summary>
/// <remarks>Lists leave out what comes after <see cref="CreatedAt"/>, except <see cref="ImageRef"/>.</remarks>
public sealed record RuntimeContainer
{
    /// <summary>Without the name of the runtime.</summary>
    public required string Id { get; init; }

    public required string SandboxId { get; init; }

    public required string PodUid { get; init; }

    /// <summary>The name in the pod's spec.</summary>
    public required string Name { get; init; }

    /// <summary>How often the container had been started before.</summary>
    public int Attempt { get; init; }

    public ContainerRunState State { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? FinishedAt { get; init; }

    public int ExitCode { get; init; }

    /// <summary>"Completed", "Error", "OOMKilled".</summary>
    public string Reason { get; init; } = "";

    public string Message { get; init; } = "";

    /// <summary>The image's name.</summary>
    public string Image { get; init; } = "";

    /// <summary>The image's name with its digest.</summary>
    public string ImageRef { get; init; } = "";

    /// <summary>The image as the pod's spec named it when the container was made; empty if that is not known.</summary>
    public string SpecImage { get; init; } = "";

    /// <summary>The file with its output; empty if the runtime does not say.</summary>
    public string LogPath { get; init; } = "";

    public bool IsRunning => State == ContainerRunState.Running;

    public bool MayRun => State is ContainerRunState.Running or ContainerRunState.Unknown;

    public bool HasFailed => State == ContainerRunState.Exited && ExitCode != 0;

    public bool HasSucceeded => State == ContainerRunState.Exited && ExitCode == 0;
}
