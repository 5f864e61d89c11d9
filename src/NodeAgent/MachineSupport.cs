namespace Keelson.NodeAgent;

/// <summary>What the kernel of a node can enforce.</summary>
public sealed record MachineSupport
{
    /// <summary>Control groups are one tree, version 2.</summary>
    public bool HasUnifiedCgroups { get; init; }

    /// <summary>Control groups count swap.</summary>
    public bool LimitsSwap { get; init; }

    public bool HasAppArmor { get; init; }

    public bool HasSELinux { get; init; }
}
