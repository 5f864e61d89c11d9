namespace Keelson.NodeAgent.Runtime;

/// <summary>How to make a sandbox: CRI's PodSandboxConfig.</summary>
public sealed record PodSandboxConfig
{
    public required PodIdentity Pod { get; init; }

    public int Attempt { get; init; }

    /// <summary>Empty for host network pods, which use the node's hostname.</summary>
    public string Hostname { get; init; } = "";

    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public IReadOnlyDictionary<string, string> Annotations { get; init; } = new Dictionary<string, string>();

    public PodNamespaces Namespaces { get; init; } = new();

    /// <summary>Null for the node's own.</summary>
    public DnsConfig? Dns { get; init; }

    public IReadOnlyList<PortMapping> PortMappings { get; init; } = [];

    /// <summary>The folder for the logs of the containers.</summary>
    public string LogDirectory { get; init; } = "";

    /// <summary>The control group around all containers; empty for the runtime's choice.</summary>
    public string CgroupParent { get; init; } = "";

    /// <summary>Kernel settings of the pod's namespaces.</summary>
    public IReadOnlyDictionary<string, string> Sysctls { get; init; } = new Dictionary<string, string>();

    /// <summary>What holds for the sandbox itself.</summary>
    public ContainerSecurity? Security { get; init; }

    /// <summary>The runtime handler from its RuntimeClass; empty for the default.</summary>
    public string Handler { get; init; } = "";

    /// <summary>
    /// The resources of all containers together. A handler that makes a virtual machine sizes it by these.
    /// </summary>
    public ContainerResources? Resources { get; init; }

    /// <summary>What the handler itself takes.</summary>
    public ContainerResources? Overhead { get; init; }
}
