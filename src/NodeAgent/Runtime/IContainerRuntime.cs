namespace Keelson.NodeAgent.Runtime;

/// <summary>
/// Runs containers: the calls of CRI v1 that the agent needs, under their names (k8s.io/cri-api, runtime/v1/api.proto).
/// Safe for parallel use. Stopping or removing what is not there succeeds.
/// </summary>
/// <remarks>Every call throws <see cref="RuntimeException"/> when the runtime refuses or cannot be reached.</remarks>
public interface IContainerRuntime
{
    Task<RuntimeVersion> VersionAsync(CancellationToken cancellation);

    /// <returns>Empty if pods can run; else what is missing: the pod network, for example.</returns>
    Task<string> StatusAsync(CancellationToken cancellation);

    /// <summary>The optional features that the runtime supports; by default none.</summary>
    Task<RuntimeSupport> ReadSupportAsync(CancellationToken cancellation) => Task.FromResult(new RuntimeSupport());

    /// <returns>The sandbox's id.</returns>
    Task<string> RunPodSandboxAsync(PodSandboxConfig config, CancellationToken cancellation);

    /// <summary>Kills containers that still run in it, and takes its network away.</summary>
    Task StopPodSandboxAsync(string id, CancellationToken cancellation);

    /// <summary>Removes the sandbox and its containers.</summary>
    Task RemovePodSandboxAsync(string id, CancellationToken cancellation);

    /// <param name="podUid">Empty for all pods.</param>
    Task<IReadOnlyList<RuntimeSandbox>> ListPodSandboxAsync(string podUid, CancellationToken cancellation);

    /// <returns>Null if there is none.</returns>
    Task<RuntimeSandbox?> PodSandboxStatusAsync(string id, CancellationToken cancellation);

    /// <returns>The container's id.</returns>
    Task<string> CreateContainerAsync(
        string sandboxId, ContainerConfig config, PodSandboxConfig sandbox, CancellationToken cancellation);

    Task StartContainerAsync(string id, CancellationToken cancellation);

    /// <summary>Asks the container to end, and kills it after the timeout.</summary>
    /// <returns>When it has ended.</returns>
    Task StopContainerAsync(string id, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Changes the limits of a container that runs.</summary>
    Task UpdateContainerResourcesAsync(string id, ContainerResources resources, CancellationToken cancellation) =>
        throw new RuntimeException("the container runtime cannot change the resources of a running container");

    Task RemoveContainerAsync(string id, CancellationToken cancellation);

    /// <inheritdoc cref="ListPodSandboxAsync"/>
    Task<IReadOnlyList<RuntimeContainer>> ListContainersAsync(string podUid, CancellationToken cancellation);

    /// <summary>All that the runtime knows of a container from a list.</summary>
    /// <returns>Null if it is gone.</returns>
    Task<RuntimeContainer?> ContainerStatusAsync(RuntimeContainer listed, CancellationToken cancellation);

    /// <exception cref="TimeoutException">The command did not end in time.</exception>
    Task<ExecSyncResult> ExecSyncAsync(
        string id, IReadOnlyList<string> command, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Prepares a program in a container, which starts when a client connects.</summary>
    /// <returns>Where this machine can connect to it, with WebSocket or SPDY.</returns>
    Task<Uri> ExecAsync(
        string id, IReadOnlyList<string> command, StreamOptions streams, CancellationToken cancellation);

    /// <summary>Prepares a connection to the container's own program, and returns where to connect.</summary>
    Task<Uri> AttachAsync(string id, StreamOptions streams, CancellationToken cancellation);

    /// <summary>
    /// Prepares the forwarding of a pod's ports, which the client names, and returns where to connect.
    /// </summary>
    Task<Uri> PortForwardAsync(string sandboxId, CancellationToken cancellation);

    /// <summary>
    /// Prepares port forwarding for the channel protocols of WebSocket, in which the client cannot name ports later.
    /// </summary>
    Task<Uri> PortForwardAsync(string sandboxId, IReadOnlyList<int> ports, CancellationToken cancellation) =>
        PortForwardAsync(sandboxId, cancellation);

    /// <summary>Reopens the container's log file after it was rotated.</summary>
    Task ReopenContainerLogAsync(string id, CancellationToken cancellation);

    /// <summary>Reports the uid of each pod in which a container or the sandbox has changed, until cancelled.</summary>
    Task GetContainerEventsAsync(Action<string> changed, CancellationToken cancellation);

    /// <returns>Null if the image is not on the node.</returns>
    Task<RuntimeImage?> ImageStatusAsync(string image, CancellationToken cancellation);

    /// <returns>The image that sandboxes run; null if the runtime does not say, or if it is not on the node.</returns>
    Task<RuntimeImage?> FindSandboxImageAsync(CancellationToken cancellation) => Task.FromResult<RuntimeImage?>(null);

    /// <param name="login">For its registry; null for none.</param>
    Task PullImageAsync(string image, RegistryLogin? login, CancellationToken cancellation);

    /// <summary>All images on the node.</summary>
    Task<IReadOnlyList<RuntimeImage>> ListImagesAsync(CancellationToken cancellation);

    Task RemoveImageAsync(string id, CancellationToken cancellation);

    /// <returns>A folder on the disk that has the images; empty if they take no space.</returns>
    Task<string> ImageFolderAsync(CancellationToken cancellation);

    /// <returns>What running containers take of the node.</returns>
    Task<IReadOnlyList<ContainerUsage>> ListUsageAsync(CancellationToken cancellation);
}
