using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Configs;

/// <summary>What the configuration of a sandbox depends on, beside the pod's spec and the node's settings.</summary>
internal sealed record SandboxInputs
{
    /// <inheritdoc cref="PodSandboxConfig.Handler"/>
    public string Handler { get; init; } = "";

    /// <inheritdoc cref="PodSandboxConfig.CgroupParent"/>
    public string CgroupParent { get; init; } = "";

    /// <inheritdoc cref="PodNamespaces.FirstHostUser"/>
    public uint? FirstHostUser { get; init; }

    /// <summary>The node's own DNS configuration.</summary>
    public DnsConfig NodeDns { get; init; } = new([], [], []);
}
