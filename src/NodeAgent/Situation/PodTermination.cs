namespace Keelson.NodeAgent.Situation;

/// <summary>Why the node terminates a pod, whatever its containers do.</summary>
/// <param name="Reason">In a word, for the pod's status: "Evicted".</param>
/// <param name="Message">In a sentence.</param>
internal sealed record PodTermination(string Reason, string Message)
{
    // kubernetes, pkg/kubelet/active_deadline.go
    public static readonly PodTermination Expired =
        new("DeadlineExceeded", "Pod was active on the node longer than the specified deadline");

    /// <summary>How long the containers may take; null for as long as the pod says.</summary>
    public TimeSpan? Grace { get; init; }

    /// <summary>
    /// For the condition DisruptionTarget, by which controllers know that the pod did not fail by itself; empty for no
    /// such condition.
    /// </summary>
    public string Disruption { get; init; } = "";
}
