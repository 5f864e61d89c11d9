using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Keelson.ApiServer;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.ControlPlane;

/// <summary>This machine as a node: its pods are real containers.</summary>
internal sealed class MachineNode : IAsyncDisposable
{
    private const int ImageLowPercent = 80;

    private readonly CriRuntime _runtime;
    private readonly NetworkProber _prober;
    private readonly ILogger _logger;
    private NodeNetwork? _network;
    private NodeAgentHost? _agent;
    private bool _hasEnded;

    private MachineNode(string socket, ILogger logger)
    {
        _logger = logger;
        _runtime = new CriRuntime(socket, TimeProvider.System);
        _prober = new NetworkProber(_runtime, TimeProvider.System);
    }

    /// <summary>Pods stop with the node. Otherwise they keep running, and the node's next agent adopts them.</summary>
    public bool EndsPods { get => field && !StopSignals.IsRestarting; private set; }

    /// <exception cref="RuntimeException">The container runtime does not answer.</exception>
    public static async Task<MachineNode> StartAsync(MachineNodeOptions options, ApiClient client, ILogger logger)
    {
        var node = new MachineNode(ContainerRuntimes.PathOf(options.RuntimeEndpoint), logger)
        {
            EndsPods = options.EndsPods,
        };
        string address = options.Address ?? FindAddress();
        try
        {
            node._network = options.Network.HasAny ? await node.StartNetworkAsync(options, client) : null;
            node._agent = await NodeAgentHost.StartAsync(new NodeAgentOptions
            {
                NodeName = options.Name,
                Client = client,
                Pods = new NodePods(options.Pods),
                Services = options.Services.Lister,
                WaitForServices = cancellation => options.Services.WaitForVersionAsync(0, cancellation),
                IsolatePod = (pod, addresses, cancellation) =>
                    node._network?.IsolateAsync(pod, addresses, cancellation) ?? Task.CompletedTask,
                Runtime = node._runtime,
                Prober = node._prober,
                Node = MachineDescription.Read([address]) with { Cloud = options.Cloud },
                Settings = SettingsOf(options, node._network?.NameServer),
                ReadManifest = static text => ManifestReader.ReadValidPod(text),
                Server = options.Server?.Invoke(IPText.Parse(address)),
                Logger = logger,
            });
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <exception cref="IOException">The runtime runs pods, and none was started from this directory.</exception>
    /// <exception cref="RuntimeException">The container runtime does not answer.</exception>
    public static async Task RequireNoForeignPodsAsync(string endpoint, string directory)
    {
        using var runtime = new CriRuntime(ContainerRuntimes.PathOf(endpoint), TimeProvider.System);
        string own = NodeDirectoryIn(directory);
        if (await NodePreflight.FindForeignPodAsync(runtime, own, CancellationToken.None) is { } pod)
        {
            throw new IOException(
                $"the container runtime at {endpoint} runs pods that were not started from {directory}, such as "
                + $"{pod.Namespace}/{pod.Name}, and a node removes all pods that its cluster does not know: name "
                + "another runtime with --container-runtime-endpoint, or go ahead with --take-over-runtime");
        }
    }

    /// <summary>The first address by which others can reach the machine.</summary>
    public static string FindAddress() =>
        (from nic in NetworkInterface.GetAllNetworkInterfaces()
         where nic.OperationalStatus == OperationalStatus.Up
             && nic.NetworkInterfaceType != NetworkInterfaceType.Loopback
             && nic.GetIPProperties().GatewayAddresses.Count > 0
         from address in nic.GetIPProperties().UnicastAddresses
         where address.Address.AddressFamily == AddressFamily.InterNetwork
         select address.Address.ToString()).FirstOrDefault(IPAddress.Loopback.ToString());

    /// <summary>
    /// Whether the address is this machine's own, rather than that of a gateway or load balancer in front of it.
    /// </summary>
    public static bool HasAddress(IPAddress address) => NetworkInterface.GetAllNetworkInterfaces()
        .Any(nic => nic.GetIPProperties().UnicastAddresses.Any(own => own.Address.Equals(address)));

    /// <summary>Waits until the node has left its cluster, and then ends its pods and its network.</summary>
    public async Task EndAtDepartureAsync(ApiClient client, string name, CancellationToken cancellation)
    {
        await Departure.WaitAsync(client, name, cancellation);
        EndsPods = true;
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_hasEnded)
        {
            return;
        }

        _hasEnded = true;
        if (_agent is not null)
        {
            await (EndsPods ? EndPodsAsync(_agent) : Task.CompletedTask);
            await _agent.DisposeAsync();
        }

        if (_network is not null)
        {
            await (EndsPods ? _network.RemoveAsync() : Task.CompletedTask);
            await _network.DisposeAsync();
        }

        _prober.Dispose();
        _runtime.Dispose();
    }

    private static string NodeDirectoryIn(string directory) => Path.Combine(directory, "node");

    private static NodeSettings SettingsOf(MachineNodeOptions options, IPAddress? nameServer)
    {
        string directory = options.DataDirectory.Length > 0
            ? Path.GetFullPath(NodeDirectoryIn(options.DataDirectory)) : "";
        // Log collectors and tools that watch containers read these directories, which only root can write.
        bool isRoot = Environment.IsPrivilegedProcess && directory.Length > 0;
        string logs = options.LogDirectory.Length > 0 ? Path.GetFullPath(options.LogDirectory)
            : isRoot ? "/var/log/pods"
            : directory.Length > 0 ? Path.Combine(directory, "logs")
            : "";
        return new NodeSettings
        {
            DataDirectory = directory,
            LogDirectory = logs,
            LogLinkDirectory = isRoot ? "/var/log/containers" : "",
            CgroupRoot = isRoot ? "/kubepods" : "",
            ResolverFile = MachineNetwork.FindResolverFile(options.ResolverFile),
            ClusterDns = nameServer is null ? options.Network.ClusterDns : [$"{nameServer}"],
            ClusterDomain = options.Network.ClusterDomain,
            AllowedUnsafeSysctls = options.AllowedUnsafeSysctls,
            StaticPodDirectory = options.StaticPodDirectory,
            EvictionHard = options.EvictionHard,
            ImageHighPercent = options.ImageHighPercent,
            ImageLowPercent = Math.Min(options.ImageHighPercent, ImageLowPercent),
        };
    }

    private async Task<NodeNetwork> StartNetworkAsync(MachineNodeOptions options, ApiClient client) =>
        await MachineNetwork.StartAsync(
            new NodeNetworkOptions
            {
                NodeName = options.Name,
                Informers = options.Informers,
                Services = options.Services,
                OwnPods = options.Pods,
                CniFolders = await _runtime.ReadCniFoldersAsync(CancellationToken.None),
                DataDirectory = NodeDirectoryIn(options.DataDirectory),
                ResolverFile = MachineNetwork.FindResolverFile(options.ResolverFile),
                Logger = _logger,
            },
            options.Network,
            client);

    private async Task EndPodsAsync(NodeAgentHost agent)
    {
        try
        {
            await agent.EndPodsAsync();
        }
        catch (Exception exception) when (exception is RuntimeException or IOException)
        {
            // When the machine goes down, the runtime may end first. The store still has to stop in order.
            _logger.LogWarnings([$"pods of this node may go on: {exception.Message}"]);
        }
    }
}
