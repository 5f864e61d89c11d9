namespace Keelson.NodeAgent.Situation;

/// <summary>Why a container or a sandbox could not be started.</summary>
/// <param name="Reason">In a word, for the container's waiting state: "ErrImagePull".</param>
/// <param name="Message">In a sentence.</param>
/// <param name="RetryAt">When the next attempt is due.</param>
internal sealed record StartError(string Reason, string Message, DateTimeOffset RetryAt)
{
    /// <summary>The delay before the next attempt (kubernetes, pkg/kubelet/kubelet.go: backOffPeriod).</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The error to report instead from <see cref="LaterFrom"/> on: "ImagePullBackOff" after "ErrImagePull".
    /// </summary>
    public StartError? Later { get; init; }

    public DateTimeOffset LaterFrom { get; init; }

    /// <summary>The container that was made before the start failed; empty if none was.</summary>
    public string ContainerId { get; init; } = "";
}
