namespace Keelson.NodeAgent.Runtime;

/// <summary>What containers of a pod share, above all the network; CRI's PodSandbox and PodSandboxStatus.</summary>
public sealed record RuntimeSandbox
{
    public required string Id { get; init; }

    public required PodIdentity Pod { get; init; }

    /// <summary>0 for a pod's first sandbox.</summary>
    public int Attempt { get; init; }

    /// <summary>Containers can be started in the sandbox.</summary>
    public bool IsReady { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>Null outside lists, and unless the pod is known to use the cluster's name server.</summary>
    public ClusterNames? Names { get; init; }

    /// <summary>Empty in lists and for pods in the node's network.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];
}
