using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer;
using Keelson.Cli.Cloud;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Connections;
using Keelson.Client.Elections;
using Keelson.Controllers;
using Keelson.Controllers.Certificates;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects.CoreV1;
using Keelson.Scheduler;
using Keelson.Store.Host;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.ControlPlane;

/// <summary>
/// The controllers, the scheduler and the nodes in the API server's process. They share one cache for each kind. Where
/// there can be other masters, controllers and scheduler are elected.
/// </summary>
internal sealed class LocalControlPlane : IAsyncDisposable
{
    private readonly ApiServerNode _server;

    // They log under the same names as the standalone commands.
    private readonly ILogger _ofControllers;
    private readonly ILogger _ofScheduler;
    private readonly ILogger _ofNodes;
    private readonly SharedInformers _informers;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private readonly List<IAsyncDisposable> _nodes = [];
    private Task _starting = Task.CompletedTask;

    private LocalControlPlane(ApiServerNode server, Func<string, ILogger> logOf)
    {
        _server = server;
        _ofControllers = logOf("Controllers");
        _ofScheduler = logOf("Scheduler");
        _ofNodes = logOf("Node");
        // The shared caches use the admin client, because no controller's account may read every kind.
        _informers = OwnPrograms.CreateCaches(Admin, logOf("Caches"));
    }

    private ApiClient Admin => ClientOf("system:apiserver", "system:masters");

    /// <summary>Returns when all parts run, or one has to wait; that one then starts in the background.</summary>
    public static async Task<LocalControlPlane> StartAsync(
        ApiServerNode server, ControlPlaneOptions options, Func<string, ILogger> logOf)
    {
        var plane = new LocalControlPlane(server, logOf);
        var retries = new StartRetries(plane._ofNodes, plane._stop.Token) { HasRunBefore = options.HasRunBefore };
        try
        {
            plane._starting = plane.StartPartsAsync(options, retries);
            await await Task.WhenAny(plane._starting, retries.Waiting);
            return plane;
        }
        catch
        {
            await plane.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(_starting);
        await Task.WhenAll(_running);
        await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));
        await _informers.DisposeAsync();
        _stop.Dispose();
    }

    private ApiClient ClientOf(string user, params string[] groups) => new(HttpConnection.Over(
        _server.CreateHandler(user, groups), new Uri(_server.Address), $"keelson/{user}", TimeProvider.System));

    /// <summary>Null where there is nobody to compete with.</summary>
    private LeaderElector? ElectorOf(string lease, ControlPlaneOptions options, ILogger logger) =>
        options.HoldsElections
        ? new(ClientOf($"system:{lease}"), Elections.AmongMasters(lease, options.Name), TimeProvider.System, logger)
        : null;

    private void Start(LeaderElector? elector, Func<CancellationToken, Task> work, ILogger logger) => _running.Add(
        new BackgroundLoops(TimeProvider.System, logger, _stop.Token)
            .RunAsync(elector is null ? work : stop => elector.LeadAsync(work, stop)));

    private void StartControllers(ControlPlaneOptions options)
    {
        LeaderElector? elector = ElectorOf(Elections.OfControllers, options, _ofControllers);
        Start(elector, term => ControlAsync(options, elector, term), _ofControllers);
    }

    private async Task ControlAsync(ControlPlaneOptions options, LeaderElector? elector, CancellationToken term)
    {
        // Each leader term gets new caches: old ones may not yet show what other leaders have written.
        await using SharedInformers? ofTerm = elector is null ? null : OwnPrograms.CreateCaches(Admin, _ofControllers);
        await using LocalCloud? cloud = options.CloudConfig is { } file ? new LocalCloud(file, _ofControllers) : null;
        using RSA? tokenKey = options.Certificates?.LoadTokenKey();
        X509Certificate2? clients = options.Certificates?.Clients.Certificate;
        await using var controllers = new ControllerHost(new ControllerHostOptions
        {
            ClientOf = name => WriterOf($"system:serviceaccount:kube-system:{name}", OwnPrograms.Controllers, elector),
            Informers = ofTerm ?? _informers,
            RootCertificates = _server.RootCertificates,
            Signers = new SigningAuthorities
            {
                ApiServerClients = clients,
                NodeClients = clients,
                NodeServers = options.Certificates?.Servers.Certificate,
                Legacy = clients,
            },
            TokenKey = tokenKey,
            ClusterCidr = options.PodRanges.Primary(),
            SecondaryClusterCidr = options.PodRanges.Secondary(),
            Cloud = cloud,
            Autoscalers = options.Autoscalers,
            BalancerPool = options.BalancerPool,
            HasProvisioner = options.HasProvisioner,
            Logger = _ofControllers,
        });
        await controllers.RunAsync(term);
    }

    private void StartScheduler(ControlPlaneOptions options)
    {
        LeaderElector? elector = ElectorOf(Elections.OfScheduler, options, _ofScheduler);
        var scheduler = new PodScheduler(new SchedulerOptions
        {
            Client = WriterOf("system:kube-scheduler", OwnPrograms.Scheduler, elector),
            Informers = _informers,
            Random = new SystemRandom(),
            Logger = _ofScheduler,
        });
        Start(elector, scheduler.RunAsync, _ofScheduler);
    }

    private ApiClient WriterOf(string user, string manager, LeaderElector? elector) =>
        (elector is null ? ClientOf(user) : ClientOf(user).Of(elector)).WithFieldManager(manager);

    private async Task StartPartsAsync(ControlPlaneOptions options, StartRetries retries)
    {
        await retries.RunAsync("the control plane", () => LeftoverNodes.RetireAsync(Admin, options));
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
            options.RuntimeEndpoint.Length > 0 ? StartMachineAsync(options, retries) : Task.CompletedTask,
            simulated is null ? Task.CompletedTask : StartSimulatedAsync(options.SimulatedNodes, simulated, retries));
    }

    private async Task StartMachineAsync(ControlPlaneOptions options, StartRetries retries)
    {
        var node = new MasterNode(options, Admin, ClientOfNode(options.Name), _ofNodes);
        _nodes.Add(node);
        await node.StartAsync(_informers, retries, _stop.Token);
        if (options.Address is not null)
        {
            Start(elector: null, node.EndAtDepartureAsync, _ofNodes);
        }
    }

    private async Task StartSimulatedAsync(int count, NodePods pods, StartRetries retries)
    {
        foreach (int index in Enumerable.Range(0, count))
        {
            string name = $"simulated-{index}";
            await retries.RunAsync(name, async () =>
            {
                NodeAgentHost node =
                    await SimulatedNode.StartAsync(index, ClientOfNode(name), pods, TimeProvider.System, _ofNodes);
                _nodes.Add(node);
                _server.AddNode(name, () => SimulatedNode.SummaryOf(node));
            });
        }
    }

    private ApiClient ClientOfNode(string name) =>
        ClientOf($"system:node:{name}", "system:nodes").WithFieldManager(OwnPrograms.NodeAgent);
}
