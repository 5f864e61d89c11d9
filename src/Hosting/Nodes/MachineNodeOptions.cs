using System.Net;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Offline;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Nodes;

/// <summary>How this machine is a node.</summary>
/// <param name="RuntimeEndpoint">The socket of its container runtime.</param>
internal sealed record MachineNodeOptions(string Name, string RuntimeEndpoint)
{
    /// <inheritdoc cref="NodeAgentOptions.Slices"/>
    public ISlices? Slices { get; init; }

    public NetworkFeatures Network { get; init; } = new();

    /// <summary>Whether to start even if the runtime has another node's pods, and remove them.</summary>
    public bool TakesOverRuntime { get; init; }

    /// <summary>The address by which the other nodes reach this node; null for the machine's first address.</summary>
    public string? Address { get; init; }

    /// <summary>Where a 1:1 NAT offers the node to other networks, as an address or a name; null for nowhere.</summary>
    public string? PublicAddress { get; init; }

    /// <inheritdoc cref="NodeNetworkOptions.Detour"/>
    public ApiDetour? Detour { get; init; }

    /// <inheritdoc cref="NodeDescription.Cloud"/>
    public CloudMembership? Cloud { get; init; }

    /// <summary>The directory for the files of pods.</summary>
    public string DataDirectory { get; init; } = "";

    public string NodeDirectory => Path.Combine(DataDirectory, "node");

    /// <summary>The directory for the logs of containers; empty for the default directory.</summary>
    public string LogDirectory { get; init; } = "";

    /// <summary>The node's name servers; empty for the default file.</summary>
    public string ResolverFile { get; init; } = "";

    /// <summary>Has image archives to import; null for the default directory.</summary>
    public string? ImageDirectory { get; init; }

    /// <summary>Where containerd reads mirrors and CAs; null to ask it.</summary>
    public string? HostsDirectory { get; init; }

    /// <summary>Limits the grace period of pods when the machine goes down; zero leaves them to systemd.</summary>
    public TimeSpan ShutdownGrace { get; init; }

    /// <summary>The node adds its directories and name servers.</summary>
    public NodeSettings Settings { get; init; } = new();

    /// <inheritdoc cref="NodeDescription.Labels"/>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="NodeDescription.Taints"/>
    public IReadOnlyList<Taint> Taints { get; init; } = [];

    public int PodsMax { get; init; } = MachineDescription.DefaultPodsMax;

    /// <summary>By the node's address: where the API server can ask for logs. Null if it cannot.</summary>
    public Func<IPAddress, NodeServerOptions>? Server { get; init; }

    /// <summary>Whether the node restarts its last pods from its own disk while no master responds.</summary>
    public bool IsAutonomous { get; init; }

    /// <summary>Where an autonomous node keeps its objects; null on others.</summary>
    public OfflineObjects? Stored { get; init; }

    /// <summary>Whether the node may have pods to start while no master responds.</summary>
    public bool StartsOffline => IsAutonomous || Settings.StaticPodDirectory.Length > 0;

    /// <inheritdoc cref="NodeAgentOptions.MayHaveCopies"/>
    public bool MayHaveCopies { get; init; }

    /// <inheritdoc cref="NodeAgentOptions.Contact"/>
    public MasterContact? Contact { get; init; }

    /// <inheritdoc cref="MachineNode.EndsPods"/>
    public bool EndsPods { get; init; }
}
