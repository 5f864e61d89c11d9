using System.Net;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.StoreServer.Options;

namespace Keelson.Machines;

/// <summary>How an arbiter runs.</summary>
/// <param name="DataDirectory">Has joined as an arbiter.</param>
/// <param name="Listen">Where the arbiter listens for the other members.</param>
/// <param name="Address">The address by which they reach it.</param>
/// <param name="Store">The member's name, and what else flags set.</param>
internal sealed record ArbiterOptions(
    string DataDirectory, IPEndPoint Listen, IPAddress Address, StoreServerOptions Store)
{
    public AddressTracking? AddressTracking { get; init; }

    public UpgradeTarget Upgrades { get; init; } = UpgradeTarget.NotInstalled;

    /// <summary>Null if the settings that are stored in the cluster do not apply to it.</summary>
    public RunningSettings? Settings { get; init; }
}
