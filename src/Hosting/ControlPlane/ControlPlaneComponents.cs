using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer;
using Keelson.ApiServer.Requests;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Connections;
using Keelson.Client.Elections;
using Keelson.Client.Metrics;
using Keelson.Controllers;
using Keelson.Controllers.Certificates;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Keelson.Scheduler;
using Keelson.Store.Host;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>
/// The controllers, the scheduler and the nodes in the API server's process. They share one cache for each kind. Where
/// there can be other masters, controllers and scheduler are elected.
/// </summary>
internal sealed class ControlPlaneComponents : IAsyncDisposable
{
    public const string AdminUser = "system:apiserver";

    private readonly ApiServerNode _server;
    private readonly MasterMetrics? _metrics;
    private readonly HostContext _context;

    // They log under the same names as the standalone commands.
    private readonly ILogger _controllersLogger;
    private readonly ILogger _schedulerLogger;
    private readonly ILogger _nodeLogger;
    private readonly SharedInformers _informers;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private readonly List<IAsyncDisposable> _nodes = [];
    private Task _starting = Task.CompletedTask;
    private volatile CancellationTokenSource _keysChanged = new();
    private volatile Task _controlling = Task.CompletedTask;

    public ControlPlaneComponents(ApiServerNode server, MasterMetrics? metrics, HostContext context)
    {
        (_server, _metrics, _context) = (server, metrics, context);
        _controllersLogger = context.LoggerOf("Controllers");
        _schedulerLogger = context.LoggerOf("Scheduler");
        _nodeLogger = context.LoggerOf("Node");
        // The shared caches use the admin client, because no controller's account may read every kind.
        _informers = ComponentClients.CreateInformers(Measure(Admin, server.Meter), Time, context.LoggerOf("Caches"));
    }

    /// <inheritdoc cref="LeaderElectionOptions.ReadStoreTerm"/>
    public Func<StoreTerm> ReadStoreTerm { get; init; } = static () => default;

    public ApiClient Admin => ClientOf(AdminUser, "system:masters");

    public IEnumerable<SimulatedMachine> SimulatedNodes => _nodes.OfType<SimulatedMachine>();

    private TimeProvider Time => _context.Time;

    /// <summary>Returns when all parts run, or one has to wait; that one then starts in the background.</summary>
    public async Task StartAsync(ControlPlaneOptions options, RuntimeCheck? runtime, bool hasRunBefore)
    {
        var retries = new StartRetries(_nodeLogger, Time, _stop.Token) { HasRunBefore = hasRunBefore };
        _starting = Time.TrackAsync(() => StartPartsAsync(options, runtime, retries));
        await await Task.WhenAny(_starting, retries.Waiting);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        // Whoever awaited the start has seen its failure.
        await _starting.IgnoreFailure();
        await Task.WhenAll(_running);
        await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));
        await _informers.DisposeAsync();
        _keysChanged.Dispose();
        _stop.Dispose();
    }

    /// <summary>
    /// Returns when the controllers no longer use the former keys. They start again with the present ones.
    /// </summary>
    public async Task FollowKeysAsync()
    {
        (Task running, CancellationTokenSource former) = (_controlling, _keysChanged);
        _keysChanged = new CancellationTokenSource();
        await former.CancelAsync();
        // The controllers end by the cancellation, and their loop reports any other failure.
        await running.IgnoreFailure();
    }

    /// <summary>A client that bypasses the network.</summary>
    public ApiClient ClientOf(string user, params string[] groups) => new(Time.Track(HttpConnection.Over(
        _server.CreateHandler(user, groups), new Uri(_server.Address), $"keelson/{user}", Time.Steady())));

    /// <summary>Null where there is nobody to compete with.</summary>
    private LeaderElector? ElectorOf(string lease, ControlPlaneOptions options, ILogger logger)
    {
        if (!options.HoldsElections)
        {
            return null;
        }

        LeaderElectionOptions election = Elections.AmongMasters(lease, options.Name);
        return new(ClientOf($"system:{lease}"), election with { ReadStoreTerm = ReadStoreTerm }, Time, logger);
    }

    private void Start(LeaderElector? elector, Func<CancellationToken, Task> work, ILogger logger) => _running.Add(
        new ServerLoops(Time, logger, _stop.Token)
            .RunAsync(elector is null ? work : stop => elector.LeadAsync(work, stop)));

    private void StartControllers(ControlPlaneOptions options)
    {
        LeaderElector? elector = ElectorOf(Elections.ControllersLease, options, _controllersLogger);
        Start(elector, term => ControlAsync(options, elector, term), _controllersLogger);
    }

    private async Task ControlAsync(ControlPlaneOptions options, LeaderElector? elector, CancellationToken term)
    {
        while (!term.IsCancellationRequested)
        {
            using var run = CancellationTokenSource.CreateLinkedTokenSource(term, _keysChanged.Token);
            try
            {
                _controlling = RunControllersAsync(options, elector, run.Token);
                await _controlling;
            }
            catch (OperationCanceledException) when (run.IsCancellationRequested)
            {
                // The term is over, or the keys have changed.
            }
        }
    }

    private async Task RunControllersAsync(ControlPlaneOptions options, LeaderElector? elector, CancellationToken term)
    {
        using AsymmetricAlgorithm tokenKey = _server.LoadTokenKey();
        X509Certificate2? clients = _server.Issuer?.Clients.Certificate;
        var controllers = new ControllerHostOptions
        {
            ClientOf = name => Measure(
                WriterOf($"system:serviceaccount:kube-system:{name}", ComponentClients.Controllers, elector),
                _metrics?.Controllers.Meter),
            Meter = _metrics?.Controllers.Meter,
            Informers = _informers,
            Controllers = options.ControllerNames,
            RootCertificates = _server.RootCertificates,
            Signers = new SigningAuthorities
            {
                ApiServerClients = clients,
                NodeClients = clients,
                NodeServers = _server.Issuer?.Servers.Certificate,
                Legacy = clients,
            },
            TokenKey = tokenKey,
            ClusterCidr = options.PodRanges.Primary(),
            SecondaryClusterCidr = options.PodRanges.Secondary(),
            Autoscalers = options.Autoscalers,
            Evictions = options.Evictions,
            BalancerPool = options.BalancerPool,
            HasProvisioner = options.HasProvisioner,
            ReleasedVolumeRetention = options.ReleasedVolumeRetention,
            Time = Time,
            Logger = _controllersLogger,
        };
        await ControllerTerm.RunAsync(controllers, options.Cloud, term);
    }

    private void StartScheduler(ControlPlaneOptions options)
    {
        LeaderElector? elector = ElectorOf(Elections.SchedulerLease, options, _schedulerLogger);
        var scheduler = new PodScheduler(new SchedulerOptions
        {
            Client =
                Measure(
                    WriterOf("system:kube-scheduler", ComponentClients.Scheduler, elector), _metrics?.Scheduler.Meter),
            Meter = _metrics?.Scheduler.Meter,
            Informers = _informers,
            Random = new SystemRandom(),
            Configuration = options.Scheduling,
            Time = Time,
            Logger = _schedulerLogger,
        });
        Start(elector, scheduler.RunAsync, _schedulerLogger);
    }

    private ApiClient Measure(ApiClient client, Meter? meter) =>
        meter is null ? client : new RequestMetrics(meter, new Uri(_server.Address).Authority, Time).Measure(client);

    private ApiClient WriterOf(string user, string manager, LeaderElector? elector) =>
        (elector is null ? ClientOf(user) : ClientOf(user).Of(elector)).WithFieldManager(manager);

    private async Task StartPartsAsync(ControlPlaneOptions options, RuntimeCheck? runtime, StartRetries retries)
    {
        await retries.RunAsync("the control plane", () => LeftoverNodes.RetireAsync(Admin, options, Time));
        if (options.HasControllers)
        {
            StartControllers(options);
        }

        if (options.HasScheduler)
        {
            StartScheduler(options);
        }

        NodePods? simulated = options.SimulatedNodes > 0 ? new NodePods(_informers.For<Pod>()) : null;
        _informers.Start();
        await Task.WhenAll(
            runtime is null ? Task.CompletedTask : StartMachineAsync(options, runtime, retries),
            simulated is null ? Task.CompletedTask : StartSimulatedAsync(options, simulated, retries));
    }

    private async Task StartMachineAsync(ControlPlaneOptions options, RuntimeCheck runtime, StartRetries retries)
    {
        var node = new MasterNode(options, _server.Issuer!, _context)
        {
            Admin = Admin,
            Client = ClientOfNode(options.Name),
            Tunnels = _server.Tunnels,
        };
        _nodes.Add(node);
        await node.StartAsync(runtime, _informers, retries, _stop.Token);
        if (options.Address is not null)
        {
            Start(elector: null, node.StopWhenRemovedAsync, _nodeLogger);
        }
    }

    private async Task StartSimulatedAsync(ControlPlaneOptions options, NodePods pods, StartRetries retries)
    {
        await retries.RunAsync(
            "simulated devices", () => SimulatedDevices.PrepareAsync(Admin, options.SimulatedDevices));
        foreach (int index in Enumerable.Range(0, options.SimulatedNodes))
        {
            string name = $"simulated-{index}";
            await retries.RunAsync(name, async () =>
            {
                ApiClient client = ClientOfNode(name, NodeUser.SimulatedGroup);
                var machine = new SimulatedMachine(SimulatedNode.Configure(index, client, pods, Time, _nodeLogger));
                NodeAgentHost node = await machine.StartAsync();
                _nodes.Add(machine);
                _server.AddNode(name, () => SimulatedNode.SummaryOf(node));
            });
            await retries.RunAsync(name, () => SimulatedDevices.OfferAsync(Admin, name, options.SimulatedDevices));
        }
    }

    private ApiClient ClientOfNode(string name, params string[] groups) =>
        ClientOf($"system:node:{name}", [NodeUser.Group, .. groups]).WithFieldManager(ComponentClients.NodeAgent);
}
