using System.Net;

namespace Keelson.Machines.Installation;

/// <summary>What a service is going to need of its machine.</summary>
/// <param name="Ports">The TCP ports at which other machines reach it.</param>
/// <param name="Ranges">The addresses of pods and Services.</param>
internal sealed record MachineNeeds(IReadOnlyList<int> Ports, IReadOnlyList<IPNetwork> Ranges)
{
    /// <summary>False for an arbiter.</summary>
    public bool RunsPods { get; init; } = true;

    public bool RunsContainerd { get; init; }

    /// <summary>Its pod network is WireGuard.</summary>
    public bool HasWireGuard { get; init; }

    /// <summary>Then the ports, and the routes into the ranges, are its own.</summary>
    public bool IsRunning { get; init; }
}
