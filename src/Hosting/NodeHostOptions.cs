using Keelson.Client;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;

namespace Keelson.Hosting;

/// <summary>A node whose control plane runs elsewhere.</summary>
internal sealed record NodeHostOptions(MachineNodeOptions Node, ClientOptions Access)
{
    /// <summary>Has a token with which the node requests its certificate; null for none.</summary>
    public string? BootstrapKubeconfig { get; init; }

    public bool RotatesCertificates { get; init; } = true;

    public AddressTracking? AddressTracking { get; init; }

    public UpgradeTarget Upgrades { get; init; } = UpgradeTarget.NotInstalled;

    /// <summary>Null if the settings that are stored in the cluster do not apply to it.</summary>
    public RunningSettings? Settings { get; init; }
}
