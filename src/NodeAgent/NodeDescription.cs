using Keelson.Network.Routes;

namespace Keelson.NodeAgent;

/// <summary>What a node says of itself.</summary>
public sealed record NodeDescription
{
    /// <summary>"cpu", "memory", "ephemeral-storage", "pods".</summary>
    public required IReadOnlyDictionary<string, Quantity> Capacity { get; init; }

    /// <summary>The part of the capacity that is not allocatable to pods.</summary>
    public IReadOnlyDictionary<string, Quantity> Reserved { get; init; } = new Dictionary<string, Quantity>();

    public IReadOnlyDictionary<string, Quantity> Allocatable => Capacity.ToDictionary(
        static pair => pair.Key,
        pair => Reserved.TryGetValue(pair.Key, out Quantity reserved) ? pair.Value - reserved : pair.Value);

    /// <summary>Reachable from the other nodes, the main one first.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    /// <summary>Returns where a 1:1 NAT offers the node to other networks now; null for nowhere.</summary>
    internal Func<IEnumerable<NodeAddress>>? FindPublicAddresses { get; init; }

    /// <summary>Null unless the controller of a cloud says what the node's addresses and zone are.</summary>
    public CloudMembership? Cloud { get; init; }

    /// <summary>Where the API server reaches the agent; 0 for nowhere. The agent sets it.</summary>
    public int Port { get; init; }

    /// <inheritdoc cref="NodeServerOptions.Fingerprint"/>
    public string Fingerprint { get; init; } = "";

    /// <summary>Where the directories of claims are. The agent sets it.</summary>
    internal string VolumeFolder { get; init; } = "";

    /// <summary>Whether the node restarts its pods without a master.</summary>
    internal bool IsAutonomous { get; init; }

    /// <summary>Its CNI plugins; null if they are not known. The agent sets them.</summary>
    internal NodePlugins? NetworkPlugins { get; init; }

    /// <summary>Labels in addition to those that every node has.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>The taints that the node has when it is first registered.</summary>
    public IReadOnlyList<Taint> Taints { get; init; } = [];

    /// <summary>Versions and identity of the system. The agent adds its own and the runtime's.</summary>
    public required NodeSystemInfo System { get; init; }

    public MachineSupport Support { get; init; } = new();
}
