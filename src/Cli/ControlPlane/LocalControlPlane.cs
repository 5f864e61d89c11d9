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

    public static async Task<LocalControlPlane> StartAsync(
        ApiServerNode server, ControlPlaneOptions options, Func<string, ILogger> logOf)
    {
        var plane = new LocalControlPlane(server, logOf);
        await LeftoverNodes.RetireAsync(plane.Admin, options);
        if (options.HasControllers)
        {
            plane.StartControllers(options);
        }

        if (options.HasScheduler)
        {
            plane.StartScheduler(options);
        }

        try
        {
            await plane.StartNodesAsync(options);
            plane._informers.Start();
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

    private async Task StartMachineAsync(ControlPlaneOptions options)
    {
        var machine = new MachineNodeOptions(options.Name, options.RuntimeEndpoint)
        {
            Pods = _informers.For<Pod>(),
            Services = _informers.For<Service>(),
            Network = options.Network,
            Informers = _informers,
            Address = options.Address is { } address && MachineNode.HasAddress(address) ? $"{address}" : null,
            DataDirectory = options.DataDirectory,
            Server = options.NodeServer,
            EndsPods = options.EndsPods,
        };
        MachineNode node =
            await MachineNode.StartAsync(options.ConfigureNode(machine), ClientOfNode(options.Name), _ofNodes);
        _nodes.Add(node);
        if (options.Address is not null)
        {
            Start(elector: null, stop => node.EndAtDepartureAsync(Admin, options.Name, stop), _ofNodes);
            // Nodes may not give themselves a role.
            await Admin.PatchAsync(
                new Node { Metadata = new() { Name = options.Name } },
                """{"metadata":{"labels":{"node-role.kubernetes.io/control-plane":""}}}"""u8.ToArray(),
                PatchType.Merge);
        }
    }

    private async Task StartNodesAsync(ControlPlaneOptions options)
    {
        if (options.RuntimeEndpoint.Length > 0)
        {
            await StartMachineAsync(options);
        }

        if (options.SimulatedNodes > 0)
        {
            var pods = new NodePods(_informers.For<Pod>());
            for (int index = 0; index < options.SimulatedNodes; index++)
            {
                string name = $"simulated-{index}";
                NodeAgentHost node =
                    await SimulatedNode.StartAsync(index, ClientOfNode(name), pods, TimeProvider.System, _ofNodes);
                _nodes.Add(node);
                _server.AddNode(name, () => SimulatedNode.SummaryOf(node));
            }
        }
    }

    private ApiClient ClientOfNode(string name) =>
        ClientOf($"system:node:{name}", "system:nodes").WithFieldManager(OwnPrograms.NodeAgent);
}
