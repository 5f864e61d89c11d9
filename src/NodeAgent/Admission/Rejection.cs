namespace Keelson.NodeAgent.Admission;

/// <summary>Why a node rejects a pod.</summary>
/// <param name="Reason">In a word, for the pod's status: "OutOfcpu".</param>
/// <param name="Message">In a sentence.</param>
internal sealed record Rejection(string Reason, string Message)
{
    /// <summary>What the node lacks; null if another rule rejects the pod.</summary>
    public Shortage? Shortage { get; init; }

    /// <summary>
    /// The node's labels, taints or devices reject the pod; they may have changed since they were read.
    /// </summary>
    public bool DependsOnNode { get; init; }
}
