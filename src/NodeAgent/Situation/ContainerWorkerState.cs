namespace Keelson.NodeAgent.Situation;

/// <summary>What the agent knows of a container, and neither the API server nor the runtime does.</summary>
internal sealed record ContainerWorkerState
{
    public static ContainerWorkerState Empty { get; } = new();

    /// <summary>The backoff before the container is restarted after it has exited.</summary>
    public ContainerBackoff Crash { get; init; }

    /// <summary>The backoff before its image is pulled again.</summary>
    public ContainerBackoff Pull { get; init; }

    /// <summary>Why the last start failed; null if it did not.</summary>
    public StartError? Error { get; init; }

    public ProbeResults? Probes { get; init; }

    /// <summary>The image that the backoffs and the error apply to; empty before the first start.</summary>
    public string Image { get; init; } = "";

    /// <summary>The spec of the last attempt; null if there is none.</summary>
    public AppliedSpec? Applied { get; init; }

    /// <summary>What the node has granted the container, whatever the spec asks for since.</summary>
    public ResourceRequirements? Allocated { get; init; }

    /// <summary>A new image resets the backoffs and the error.</summary>
    public ContainerWorkerState For(string image) => Image.Length == 0 || Image == image
        ? this
        : this with { Image = image, Crash = default, Pull = default, Error = null };
}
