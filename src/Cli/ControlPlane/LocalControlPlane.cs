using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer;
using Keelson.Cli.Cloud;
using Keelson.Cli.Tools;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Connections;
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
/// The controllers, the scheduler and the nodes in the API server's process. They share one cache for each kind. No
/// election is needed: a second process cannot open the same store.
/// </summary>
internal sealed class LocalControlPlane : IAsyncDisposable
{
    private readonly ApiServerNode _server;
    private readonly ILogger _logger;
    private readonly SharedInformers _informers;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private readonly List<IAsyncDisposable> _nodes = [];
    private ControllerHost? _controllers;
    private LocalCloud? _cloud;
    private RSA? _tokenKey;

    private LocalControlPlane(ApiServerNode server, ILogger logger)
    {
        _server = server;
        _logger = logger;
        // Caches serve all controllers, and no controller may read everything.
        _informers = OwnPrograms.CreateCaches(ClientOf("system:apiserver", "system:masters"), logger);
    }

    private static string MachineName => Environment.MachineName.ToLowerInvariant();

    public static async Task<LocalControlPlane> StartAsync(
        ApiServerNode server, ControlPlaneOptions options, ILogger logger)
    {
        var plane = new LocalControlPlane(server, logger);
        await EarlierNodes.RetireAsync(plane.ClientOf("system:apiserver", "system:masters"), options, MachineName);
        if (options.HasControllers)
        {
            plane.StartControllers(options);
        }

        if (options.HasScheduler)
        {
            plane.StartScheduler();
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
        if (_controllers is not null)
        {
            await _controllers.DisposeAsync();
        }

        await (_cloud?.DisposeAsync() ?? default);
        await _informers.DisposeAsync();
        _tokenKey?.Dispose();
        _stop.Dispose();
    }

    private ApiClient ClientOf(string user, params string[] groups) => new(HttpConnection.Over(
        _server.CreateHandler(user, groups), new Uri(_server.Address), $"keelson/{user}", TimeProvider.System));

    private void StartControllers(ControlPlaneOptions options)
    {
        _cloud = options.CloudConfig is { } file ? new LocalCloud(file, _logger) : null;
        _tokenKey = options.Certificates?.LoadTokenKey();
        X509Certificate2? clients = options.Certificates?.Clients.Certificate;
        _controllers = new ControllerHost(new ControllerHostOptions
        {
            ClientOf = name =>
                ClientOf($"system:serviceaccount:kube-system:{name}").WithFieldManager(OwnPrograms.Controllers),
            Informers = _informers,
            RootCertificates = _server.RootCertificates,
            Signers = new SigningAuthorities
            {
                ApiServerClients = clients,
                NodeClients = clients,
                NodeServers = options.Certificates?.Servers.Certificate,
                Legacy = clients,
            },
            TokenKey = _tokenKey,
            ClusterCidr = options.PodRanges.Primary(),
            SecondaryClusterCidr = options.PodRanges.Secondary(),
            Cloud = _cloud,
            Autoscalers = options.Autoscalers,
            BalancerPool = options.BalancerPool,
            HasProvisioner = options.HasProvisioner,
            Logger = _logger,
        });
        _running.Add(_controllers.RunAsync(_stop.Token));
    }

    private void StartScheduler()
    {
        var scheduler = new PodScheduler(new SchedulerOptions
        {
            Client = ClientOf("system:kube-scheduler").WithFieldManager(OwnPrograms.Scheduler),
            Informers = _informers,
            Random = new SystemRandom(),
            Logger = _logger,
        });
        _running.Add(scheduler.RunAsync(_stop.Token));
    }

    private async Task StartNodesAsync(ControlPlaneOptions options)
    {
        if (options.RuntimeEndpoint.Length > 0)
        {
            string name = MachineName;
            var machine = new MachineNodeOptions(name, options.RuntimeEndpoint)
            {
                Pods = _informers.For<Pod>(),
                Services = _informers.For<Service>(),
                Network = options.Network,
                Informers = _informers,
                DataDirectory = options.DataDirectory,
                Server = options.NodeServer,
                EndsPods = options.EndsPods,
            };
            _nodes.Add(await MachineNode.StartAsync(machine, ClientOfNode(name), _logger));
        }

        if (options.SimulatedNodes > 0)
        {
            var pods = new NodePods(_informers.For<Pod>());
            for (int index = 0; index < options.SimulatedNodes; index++)
            {
                string name = $"simulated-{index}";
                NodeAgentHost node =
                    await SimulatedNode.StartAsync(index, ClientOfNode(name), pods, TimeProvider.System, _logger);
                _nodes.Add(node);
                _server.AddNode(name, () => SimulatedNode.SummaryOf(node));
            }
        }
    }

    private ApiClient ClientOfNode(string name) =>
        ClientOf($"system:node:{name}", "system:nodes").WithFieldManager(OwnPrograms.NodeAgent);
}
