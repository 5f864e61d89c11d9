using System.Net;
using Keelson.ApiServer.Certificates;
using Keelson.Controllers.Autoscalers;
using Keelson.Controllers.Balancers;
using Keelson.NodeAgent;

namespace Keelson.Cli.ControlPlane;

/// <summary>What runs beside the API server, in its process.</summary>
internal sealed record ControlPlaneOptions
{
    /// <summary>The machine's, as a node.</summary>
    public required string Name { get; init; }

    /// <summary>The address by which other machines reach this master; null if there can be no others.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>Other masters may run too, so the controllers and the scheduler use leader election.</summary>
    public bool HoldsElections { get; init; }

    /// <summary>Simulated nodes belong to the first master.</summary>
    public bool HasJoined { get; init; }

    public bool HasControllers { get; init; } = true;

    /// <summary>
    /// The API server's, with which the controllers sign certificates and tokens; null if they do not.
    /// </summary>
    public CertificateFiles? Certificates { get; init; }

    public bool HasScheduler { get; init; } = true;

    public bool HasProvisioner { get; init; } = true;

    public AutoscalerOptions Autoscalers { get; init; } = new();

    /// <summary>The file of the local cloud; null for none.</summary>
    public string? CloudConfig { get; init; }

    public int SimulatedNodes { get; init; }

    /// <summary>The container runtime that makes this machine a node; empty for none.</summary>
    public string RuntimeEndpoint { get; init; } = "";

    /// <summary>Throws while the runtime is down, or runs another node's pods.</summary>
    public Func<CancellationToken, Task> CheckRuntime { get; init; } = static _ => Task.CompletedTask;

    /// <inheritdoc cref="StartRetries.HasRunBefore"/>
    public bool HasRunBefore { get; init; }

    /// <inheritdoc cref="MachineNodeOptions.DataDirectory"/>
    public string DataDirectory { get; init; } = "";

    /// <inheritdoc cref="MachineNodeOptions.Server"/>
    public Func<IPAddress, NodeServerOptions>? NodeServer { get; init; }

    /// <summary>Adds the node's own flags to its options.</summary>
    public Func<MachineNodeOptions, MachineNodeOptions> ConfigureNode { get; init; } = static node => node;

    /// <summary>The addresses of all pods, a network for each family.</summary>
    public IReadOnlyList<IPNetwork> PodRanges { get; init; } = [];

    /// <summary>The addresses of load balancers; null leaves them to others.</summary>
    public BalancerAddresses? BalancerPool { get; init; }

    /// <summary>What this machine provides if it is a node.</summary>
    public NetworkChoices Network { get; init; } = new();

    /// <inheritdoc cref="MachineNode.EndsPods"/>
    public bool EndsPods { get; init; }
}
