namespace Keelson.NodeAgent.Runtime;

/// <summary>Which of the node's namespaces a pod uses: CRI's NamespaceOption.</summary>
public sealed record PodNamespaces
{
    /// <summary>How many users a pod with a user namespace has.</summary>
    public const uint UserCount = 65536;

    public bool UsesHostNetwork { get; init; }

    public bool UsesHostProcesses { get; init; }

    public bool UsesHostIpc { get; init; }

    /// <summary>The containers see each other's processes.</summary>
    public bool SharesProcesses { get; init; }

    /// <summary>The container whose processes this one sees; empty for none.</summary>
    public string TargetContainerId { get; init; } = "";

    /// <summary>
    /// The host user and group ID that is root in the pod, and the first of the pod's <see cref="UserCount"/> IDs. Null
    /// if the pod uses the host's users.
    /// </summary>
    public uint? FirstHostUser { get; init; }
}
