using System.Net;
using Keelson.Client;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Simulated;

/// <summary>
/// Nodes that exist at the API server only. They say so: in a label, and in the info that kubectl shows.
/// </summary>
public static class SimulatedNode
{
    /// <summary>On every simulated node, with the value "true".</summary>
    public const string Label = "simulated.keelson/node";

    private const int NetworkPrefix = 24;

    /// <summary>Starts the agent of a simulated node.</summary>
    /// <param name="index">Gives the node its name and addresses; from 0, below 65,536.</param>
    /// <param name="pods">The source of pods, which all simulated nodes share.</param>
    public static Task<NodeAgentHost> StartAsync(
        int index, ApiClient client, NodePods pods, TimeProvider time, ILogger logger) =>
        NodeAgentHost.StartAsync(Configure(index, client, pods, time, logger));

    /// <summary>A node with a new <see cref="SimulatedRuntime"/>. One agent after another may start with it.</summary>
    /// <inheritdoc cref="StartAsync" path="/param"/>
    public static NodeAgentOptions Configure(
        int index, ApiClient client, NodePods pods, TimeProvider time, ILogger logger)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"simulated-{index}");
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, ushort.MaxValue);
        var network = new IPNetwork(AddressOf(index, 0), NetworkPrefix);
        var runtime = new SimulatedRuntime(name, network, time);
        return new NodeAgentOptions
        {
            NodeName = name,
            Client = client,
            Pods = pods,
            Runtime = runtime,
            Prober = runtime,
            Node = Describe(AddressOf(index, 1)),
            RecordsOnlyWarnings = true,
            Time = time,
            Logger = logger,
        };
    }

    /// <summary>What the node's containers pretend to use, as the page /stats/summary of a real node has it.</summary>
    /// <param name="node">From <see cref="StartAsync"/>.</param>
    public static byte[] SummaryOf(NodeAgentHost node) =>
        SimulatedUsage.Summarize(((SimulatedRuntime)node.Runtime).ListRunning());

    private static IPAddress AddressOf(int node, byte host) => new([10, (byte)(node >> 8), (byte)(node & 0xFF), host]);

    /// <summary>A machine with 32 processors and 256 GiB.</summary>
    private static NodeDescription Describe(IPAddress address) => new()
    {
        Capacity = new Dictionary<string, Quantity>
        {
            ["cpu"] = Quantity.Of(32),
            ["memory"] = Quantity.Parse("256Gi"),
            ["ephemeral-storage"] = Quantity.Parse("1Ti"),
            ["pods"] = Quantity.Of(110),
        },
        Addresses = [address.ToString()],
        Support = new MachineSupport { HasAppArmor = true },
        Labels = new Dictionary<string, string> { [Label] = "true" },
        System = new NodeSystemInfo
        {
            KernelVersion = "simulated",
            OsImage = "simulated",
            KubeletVersion = NodeAgentHost.Version,
            OperatingSystem = "linux",
            Architecture = "amd64",
        },
    };
}
