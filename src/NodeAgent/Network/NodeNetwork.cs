using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Balancers;
using Keelson.NodeAgent.Network.Dns;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Network.Proxy;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Network;

/// <summary>
/// A node's part of the cluster's network: the interfaces of pods and the routes between nodes, services, policies and
/// DNS. A part that the machine does not allow says so, and the others work.
/// </summary>
public sealed class NodeNetwork : IAsyncDisposable
{
    /// <summary>After this time without the cluster's names, DNS begins with the names outside it.</summary>
    private static readonly TimeSpan DnsSyncTimeout = TimeSpan.FromSeconds(30);

    private readonly NodeNetworkOptions _options;
    private readonly ProxyMetrics _metrics = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly DnsServerOptions? _dns;
    private readonly ProxyInputs _inputs;
    private readonly PodNetwork _pods;
    private readonly PathMtus? _mtus;
    private readonly WireGuardNetwork? _wireGuard;
    private readonly ServiceProxy _proxy;
    private readonly BalancerAnnouncer? _balancers;
    private readonly OpenPorts<IPEndPoint> _pages;
    private DnsServer? _names;
    private Task _loops = Task.CompletedTask;

    private NodeNetwork(NodeNetworkOptions options)
    {
        _options = options;
        PodNetworkMode mode = Enum.Parse<PodNetworkMode>(options.PodNetwork, ignoreCase: true);
        SharedInformer<Node> nodes = mode != PodNetworkMode.None ? options.Informers.For<Node>()
            : options.Informers.For<Node>("", new ListOptions { FieldSelector = $"metadata.name={options.NodeName}" });
        _inputs = new ProxyInputs(options, nodes) { FindVxlan = () => _pods!.Vxlan };
        _dns = options.NameServer is { } address ? PrepareDns(address) : null;
        var routes = new PodNetworkOptions
        {
            NodeName = options.NodeName,
            Mode = mode,
            Mtu = options.PodMtu,
            Nodes = nodes,
            CniFolders = options.CniFolders,
            DataDirectory = options.DataDirectory,
            Changed = (Action)_inputs.Wake + (() => Changed?.Invoke()),
            WhenGuarded = () => _proxy!.Written,
            IsHidden = () => options.Detour?.CrossesNat == true,
            Time = options.Time,
            Logger = options.Logger,
        };
        _pods = new PodNetwork(routes);
        _mtus = mode == PodNetworkMode.None ? null : new PathMtus(routes, RouteWriter.Protocol, DeviceWriter.Protocol);
        _wireGuard = options.Client is null && !options.HasWireGuard ? null : new WireGuardNetwork(new WireGuardOptions
        {
            NodeName = options.NodeName,
            Nodes = nodes,
            Client = options.Client ?? throw new ArgumentException("WireGuard needs a client", nameof(options)),
            DataDirectory = options.DataDirectory,
            IsOurs = () => _pods.IsOurs,
            Mtu = options.PodMtu,
            Time = options.Time,
            Logger = options.Logger,
        });
        _proxy = new ServiceProxy(options, _inputs, NameServer, () => _pods.IsOurs, _metrics)
        {
            FindMisleading = () => _wireGuard?.Misleading ?? [],
        };
        _balancers = options.HasServices && options.Announces ? new BalancerAnnouncer(options, _proxy.Written) : null;
        _pages = new OpenPorts<IPEndPoint>(OpenPagesAsync, options.Logger);
    }

    /// <summary>Raised when <see cref="FindPlugins"/> or <see cref="IsStranded"/> may have other results.</summary>
    internal event Action? Changed;

    /// <summary>Where the node serves DNS; null if it does not.</summary>
    public IPAddress? NameServer => _dns?.Listen[0].Address;

    /// <summary>Null while the node serves no DNS.</summary>
    internal Resolvers? Resolvers => _names?.Resolvers;

    internal bool HasServices => _options.HasServices;

    /// <summary>The meter behind the network's page /metrics.</summary>
    public System.Diagnostics.Metrics.Meter Meter => _metrics.Meter;

    /// <summary>Returns at once; the work begins when the caller starts the informers.</summary>
    public static async Task<NodeNetwork> StartAsync(NodeNetworkOptions options)
    {
        var network = new NodeNetwork(options);
        if (options.HasWireGuard)
        {
            // The cluster's ranges must be closed before the first pod starts, although no node is known yet.
            network._pods.Sync([]);
        }

        await network._pages.SetAsync(
            ((IPEndPoint?[])[options.HealthAddress, options.MetricsAddress]).OfType<IPEndPoint>().ToHashSet());
        network._loops = Task.WhenAll(
            network.UntilStoppedAsync(network._pods.RunAsync),
            network.UntilStoppedAsync(network.RunWireGuardAsync),
            network._mtus is { } mtus ? network.UntilStoppedAsync(mtus.RunAsync) : Task.CompletedTask,
            network.UntilStoppedAsync(network.StartDnsAsync),
            network.UntilStoppedAsync(network._proxy.RunAsync),
            network._balancers is { } balancers ? network.UntilStoppedAsync(balancers.RunAsync) : Task.CompletedTask);
        return network;
    }

    /// <summary>Completes when the policies that select a pod hold for the addresses of its sandbox.</summary>
    public Task IsolateAsync(Pod pod, IReadOnlyList<string> addresses, CancellationToken cancellation) =>
        _inputs.IsolateAsync(pod, addresses, cancellation);

    /// <inheritdoc cref="ProxyInputs.FindPodService"/>
    internal PodService? FindPodService(ObjectKey key, IPFamily family) => _inputs.FindPodService(key, family);

    /// <inheritdoc cref="PodNetwork.FindPlugins"/>
    internal NodePlugins? FindPlugins() => _pods.FindPlugins();

    /// <inheritdoc cref="PodNetwork.ReadOwnPlugin"/>
    internal JsonObject? ReadOwnPlugin() => _pods.ReadOwnPlugin();

    /// <inheritdoc cref="PodNetwork.FindObstacle"/>
    internal string? FindObstacle() => _pods.FindObstacle();

    /// <inheritdoc cref="PodNetwork.IsStranded"/>
    internal bool IsStranded(string sandboxId) => _pods.IsStranded(sandboxId);

    /// <summary>Rules, routes and links stay, so that pods and their connections go on.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _pages.DisposeAsync();
        await _proxy.DisposeAsync();
        if (_names is not null)
        {
            await _names.DisposeAsync();
        }

        _mtus?.Dispose();
        _metrics.Dispose();
        _stop.Dispose();
    }

    /// <summary>For after all pods have ended: stops, and takes everything off the machine.</summary>
    public async Task RemoveAsync()
    {
        await StopAsync();
        try
        {
            if (_wireGuard is not null)
            {
                await _wireGuard.RemoveAsync();
            }

            _pods.Remove();
            await _proxy.RemoveAsync();
            if (NameServer is { } address)
            {
                LocalAddresses.RemoveRecorded(address, _options.DataDirectory);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _options.Logger.NetworkNotRemoved(exception.Message);
        }
    }

    /// <summary>
    /// Finds a local subnet that contains the address: taking it would cut off the neighbour that has it.
    /// </summary>
    private static string? FindOverlap(IPAddress address) =>
        (from card in NetworkInterface.GetAllNetworkInterfaces()
         where card.NetworkInterfaceType != NetworkInterfaceType.Loopback
         from own in card.GetIPProperties().UnicastAddresses
         where !own.Address.Equals(address) && new IPNetwork(own.Address, own.PrefixLength).Contains(address)
         select $"the services' addresses overlap the network of {card.Name}; "
             + "give the cluster another --service-cluster-ip-range").FirstOrDefault();

    private Task RunWireGuardAsync(CancellationToken stop) =>
        _options.HasWireGuard ? _wireGuard!.RunAsync(stop) : _wireGuard?.StayOutAsync(stop) ?? Task.CompletedTask;

    /// <summary>Other nodes answer until this one listens, so it must not before it knows the services.</summary>
    private async Task StartDnsAsync(CancellationToken stop)
    {
        if (_dns is not null)
        {
            await Task.WhenAny(
                Task.WhenAll(
                    ((IInformer[])[_dns.Services, _dns.Slices]).Select(informer => informer.WaitForSyncAsync(stop))),
                Task.Delay(DnsSyncTimeout, _options.Time, stop));
            stop.ThrowIfCancellationRequested();
            _names = DnsServer.Start(_dns);
        }
    }

    private DnsServerOptions? PrepareDns(IPAddress address)
    {
        try
        {
            if (FindOverlap(address) is { } overlap)
            {
                throw new IOException(overlap);
            }

            LocalAddresses.Add(address, _options.DataDirectory);
            var names = new DnsServerOptions
            {
                Listen = [new IPEndPoint(address, DnsServer.Port)],
                ClusterDomain = _options.ClusterDomain,
                ResolverFile = _options.ResolverFile,
                Services = _options.Services,
                Slices = _options.Informers.For<EndpointSlice>(),
                LocalPods = _options.LocalPods,
                Time = _options.Time,
                Logger = _options.Logger,
            };
            // Pods are given the address only if it can be served.
            ListenSockets.Open(names.Listen[0]).Dispose();
            _metrics.Add(names.Counters);
            return names;
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            _options.Logger.NoNameServer($"{address}", exception.Message);
            return null;
        }
    }

    private Task<IAsyncDisposable> OpenPagesAsync(IPEndPoint address) => PlainHttpServer.StartAsync(
        address, address.Equals(_options.HealthAddress) ? _proxy.Health.RespondAsync : _metrics.RespondAsync);

    private async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _loops;
    }

    private Task UntilStoppedAsync(Func<CancellationToken, Task> loop) =>
        new ServerLoops(_options.Time, _options.Logger, _stop.Token).RunAsync(async stop =>
        {
            try
            {
                await loop(stop);
            }
            catch (OperationCanceledException)
            {
                // Cancelled, or stopped with the informers.
            }
        });
}
