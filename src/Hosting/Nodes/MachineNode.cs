using System.Diagnostics.Metrics;
using System.Net;
using Keelson.ApiServer;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Client.Metrics;
using Keelson.Hosting.Local;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Offline;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Workers;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Tunnels;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting.Nodes;

/// <summary>This machine as a node: its pods are real containers.</summary>
internal sealed class MachineNode : IAsyncDisposable
{
    private const int ImageLowPercent = 80;
    private const string NoNetwork = "no-network";

    private readonly ComponentMetrics _metrics = new(new Meter("Keelson.Node"), NodeAgentHost.Version);
    private readonly CriRuntime _runtime;
    private readonly NetworkProber _prober;
    private readonly SandboxCheck _sandboxes;
    private readonly Troubles _troubles;
    private readonly PublicHost? _public;
    private readonly LastingFailures _failures;
    private readonly TroubleLog _logger;
    private readonly HostContext _context;
    private readonly TimeSpan _shutdownGrace;
    private readonly OfflineObjects? _stored;
    private NodeNetwork? _network;
    private NodeAgentHost? _agent;
    private CheckSocket? _checks;
    private bool _hasEnded;

    private MachineNode(MachineNodeOptions options, HostContext context)
    {
        (_context, _shutdownGrace, EndsPods) = (context, options.ShutdownGrace, options.EndsPods);
        _stored = options.Stored;
        _troubles = new Troubles(options.DataDirectory, context.Warnings.WriteLine);
        _public = options.PublicAddress is { } host ? new PublicHost(host, context.Time, _troubles) : null;
        _failures = new LastingFailures(NodeTroubles.OfAgent, _troubles, context.Time);
        _logger = new TroubleLog(context.LoggerOf("Node"), _failures);
        string socket = ContainerRuntimes.PathOf(options.RuntimeEndpoint);
        IReadOnlyList<Registry> registries = options.Settings.Registries;
        _runtime = new CriRuntime(socket, context.Time)
        {
            Logger = _logger,
            Metrics = new RuntimeMetrics(_metrics.Meter),
            SandboxLogins = registries.Count > 0 ? new RegistryHosts(registries).FindLogins : null,
        };
        _sandboxes = new SandboxCheck(_runtime, _troubles, context);
        _prober = new NetworkProber(_runtime, context.Time);
    }

    /// <summary>Pods stop with the node. Otherwise they keep running, and the node's next agent adopts them.</summary>
    public bool EndsPods { get => field && !_context.IsRestarting(); private set; }

    /// <summary>The meter behind the node's page /metrics.</summary>
    public Meter Meter => _metrics.Meter;

    /// <inheritdoc cref="NodeAgentHost.Registered"/>
    public Task Registered => _agent!.Registered;

    /// <inheritdoc cref="NodeNetwork.NameServer"/>
    public IPAddress? NameServer => _network?.NameServer;

    /// <inheritdoc cref="NodeAgentHost.Connector"/>
    public TunnelConnector Connector => _agent!.Connector;

    /// <exception cref="RuntimeException">The container runtime does not respond.</exception>
    public static async Task<MachineNode> StartAsync(
        MachineNodeOptions options, NodeClients clients, HostContext context, CancellationToken stop)
    {
        var node = new MachineNode(options, context);
        string address = options.Address ?? AddressChoice.FindFirst(AddressChoice.BothFamilies, recorded: null);
        try
        {
            IReadOnlyList<string> imported = await new NodeImages(options, node._runtime, context).PrepareAsync(stop);
            await node._sandboxes.StartAsync();
            if (options.Network.Refusal is { } refusal)
            {
                node._troubles.Report(NoNetwork, refusal);
            }

            node._network = options.Network.HasAny ? await node.StartNetworkAsync(options, clients) : null;
            var agent = new NodeAgentOptions
            {
                NodeName = options.Name,
                Client = node.Measure(node._network?.Meter, node.Measure(node.Meter, clients.Client)),
                Metrics = node._metrics,
                Pods = new NodePods(clients.Pods),
                Services = clients.Services.Lister,
                WaitForServices = cancellation => clients.Services.WaitForVersionAsync(0, cancellation),
                IsolatePod = (pod, addresses, cancellation) =>
                    node._network?.IsolateAsync(pod, addresses, cancellation) ?? Task.CompletedTask,
                Network = node._network,
                MayHaveCopies = options.MayHaveCopies,
                Contact = options.Contact,
                Stored = options.Stored,
                Runtime = node._runtime,
                Prober = node._prober,
                Slices = options.Slices,
                Node = node.DescriptionOf(options, address),
                Settings = SettingsOf(options, node._network?.NameServer) with { KeptImages = imported },
                ReadManifest = static text => ManifestReader.ReadValidPod(text),
                Server = options.Server?.Invoke(IPText.Parse(address)),
                Time = context.Time,
                Logger = node._logger,
            };
            node._agent = await NodeAgentHost.StartAsync(agent, CancellationToken.None);
            await node.OpenChecksAsync(options.DataDirectory);
            return node;
        }
        catch (Exception exception)
        {
            node.EndsPods |= exception is NodeCopyException;
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until the node has left its cluster, and then ends its pods and its network.</summary>
    /// <param name="seen">Gets each version of the Node until then.</param>
    /// <exception cref="NodeCopyException">The pods have ended because another machine is this node.</exception>
    public async Task StopWhenRemovedAsync(
        ApiClient client, string name, Action<Node>? seen, CancellationToken cancellation)
    {
        Task<NodeCopyException> displaced = _agent!.Displaced;
        await await Task.WhenAny(
            NodeDrain.WaitForRemovalAsync(client, name, _context.Time, cancellation, seen), displaced);
        // First, so that a power cut during the pods' grace periods does not bring them back.
        _stored?.Erase();
        EndsPods = true;
        await DisposeAsync();
        if (displaced.IsCompleted)
        {
            throw await displaced;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_hasEnded)
        {
            return;
        }

        _hasEnded = true;
        await _sandboxes.DisposeAsync();
        if (_checks is not null)
        {
            await _checks.DisposeAsync();
        }

        bool comesBack = false;
        if (_agent is not null)
        {
            bool isShutdown = _shutdownGrace > TimeSpan.Zero && await _context.IsMachineStopping();
            comesBack = isShutdown && !_context.IsUninstalling();
            EndsPods |= isShutdown;
            if (EndsPods)
            {
                await EndPodsAsync(_agent, isShutdown, comesBack);
            }

            await _agent.DisposeAsync();
        }

        if (_network is not null)
        {
            // Without its network plugin, containerd could never remove the sandboxes that stay.
            if (EndsPods && !comesBack)
            {
                await _network.RemoveAsync();
            }

            await _network.DisposeAsync();
        }

        _failures.Dispose();
        _troubles.Clear(NoNetwork);
        _prober.Dispose();
        _runtime.Dispose();
        _metrics.Dispose();
    }

    /// <summary>A master asks its own node at its port. A full disk must not keep a node from starting.</summary>
    private async Task OpenChecksAsync(string directory)
    {
        try
        {
            _checks = directory.Length > 0 && MachineFile.Find(directory) is { IsMaster: false }
                ? await CheckSocket.OpenAsync(directory, _agent!.Checks.RespondAsync)
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _logger.LogWarnings([$"only a master can check this node: {exception.Message}"]);
        }
    }

    private NodeDescription DescriptionOf(MachineNodeOptions options, string address)
    {
        NodeDescription machine = MachineDescription.Read([address]);
        return machine with
        {
            Capacity = new Dictionary<string, Quantity>(machine.Capacity) { ["pods"] = Quantity.Of(options.PodsMax) },
            Cloud = options.Cloud,
            FindPublicAddresses = _public is null ? null : _public.ToNodeAddresses,
            IsAutonomous = options.IsAutonomous,
            Labels = options.Labels,
            Taints = options.Taints,
        };
    }

    internal static NodeSettings SettingsOf(MachineNodeOptions options, IPAddress? nameServer)
    {
        string directory = options.DataDirectory.Length > 0
            ? Path.GetFullPath(options.NodeDirectory) : "";
        // Log collectors and tools that watch containers read these directories, which only root can write.
        bool isRoot = Environment.IsPrivilegedProcess && directory.Length > 0;
        string logs = options.LogDirectory.Length > 0 ? Path.GetFullPath(options.LogDirectory)
            : isRoot ? "/var/log/pods"
            : directory.Length > 0 ? Path.Combine(directory, "logs")
            : "";
        return options.Settings with
        {
            DataDirectory = directory,
            LogDirectory = logs,
            LogLinkDirectory = isRoot ? "/var/log/containers" : "",
            KeepsForeignPods = !options.TakesOverRuntime,
            CgroupRoot = isRoot ? "/kubepods" : "",
            ResolverFile = MachineNetwork.FindResolverFile(options.ResolverFile),
            ClusterDns = nameServer is null ? options.Network.ClusterDns : [$"{nameServer}"],
            ClusterDomain = options.Network.ClusterDomain,
            ImageLowPercent = Math.Min(options.Settings.ImageHighPercent, ImageLowPercent),
        };
    }

    /// <summary>The dashboards of the kubelet and of kube-proxy both show requests, and a node is both.</summary>
    private ApiClient Measure(Meter? meter, ApiClient client) =>
        meter is null ? client : new RequestMetrics(meter, ClusterInfo.ServerName, _context.Time).Measure(client);

    private async Task<NodeNetwork> StartNetworkAsync(MachineNodeOptions options, NodeClients clients) =>
        await MachineNetwork.StartAsync(
            new NodeNetworkOptions
            {
                NodeName = options.Name,
                Informers = clients.Network,
                Services = clients.Services,
                OwnPods = clients.Pods,
                Detour = options.Detour,
                LocalPods = options.Stored?.LocalPods,
                CniFolders = await _runtime.ReadCniFoldersAsync(CancellationToken.None),
                DataDirectory = options.NodeDirectory,
                ResolverFile = MachineNetwork.FindResolverFile(options.ResolverFile),
                Time = _context.Time,
                Logger = _logger,
            },
            options.Network,
            clients.Client);

    private async Task EndPodsAsync(NodeAgentHost agent, bool isShutdown, bool comesBack)
    {
        try
        {
            _context.ExtendStop(NodeShutdown.DurationMax(isShutdown ? _shutdownGrace : NodeShutdown.GraceMax));
            if (isShutdown)
            {
                await agent.ShutDownAsync(_shutdownGrace, comesBack);
            }
            else
            {
                await agent.EndPodsAsync();
            }
        }
        catch (Exception exception) when (exception is RuntimeException or IOException)
        {
            // When the machine goes down, the runtime may end first. The store still has to stop in order.
            _logger.LogWarnings([$"pods of this node may still be running: {exception.Message}"]);
        }
    }
}
