namespace Keelson.NodeAgent.Runtime;

/// <summary>What the processes of a container may do: CRI's LinuxContainerSecurityContext.</summary>
public sealed record ContainerSecurity
{
    public bool IsPrivileged { get; init; }

    public IReadOnlyList<string> AddedCapabilities { get; init; } = [];

    public IReadOnlyList<string> DroppedCapabilities { get; init; } = [];

    /// <summary>Null for the image's user.</summary>
    public long? RunAsUser { get; init; }

    /// <summary>Instead of <see cref="RunAsUser"/>; empty for none.</summary>
    public string RunAsUserName { get; init; } = "";

    /// <summary>A group is given only together with a user.</summary>
    public long? RunAsGroup { get; init; }

    public IReadOnlyList<long> SupplementalGroups { get; init; } = [];

    /// <summary>The groups that the image gives the user are left out.</summary>
    public bool HasStrictGroups { get; init; }

    public bool IsRootReadOnly { get; init; }

    /// <summary>Programs cannot gain rights that their parent has not.</summary>
    public bool HasNoNewPrivileges { get; init; }

    /// <summary>RuntimeDefault, Unconfined, or the path of a profile.</summary>
    public string SeccompProfile { get; init; } = "Unconfined";

    /// <summary>Null for the runtime's default.</summary>
    public AppArmorProfile? AppArmor { get; init; }

    /// <summary>Null for a label that the runtime chooses.</summary>
    public SELinuxOptions? SELinux { get; init; }

    public IReadOnlyList<string> MaskedPaths { get; init; } = [];

    public IReadOnlyList<string> ReadOnlyPaths { get; init; } = [];

    public required PodNamespaces Namespaces { get; init; }
}
