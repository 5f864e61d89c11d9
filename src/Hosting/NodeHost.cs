using System.Diagnostics.Metrics;
using System.Net;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Failover;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Tunnels;
using Keelson.Objects.CoreV1;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting;

/// <summary>Runs this machine as a node of a cluster whose control plane is elsewhere.</summary>
internal sealed class NodeHost(
    NodeHostOptions options, HostContext context, Func<HostContext, INodeAdministration> administer)
{
    private readonly MachineNodeOptions _node = options.Node;
    private readonly INodeAdministration _administration = administer(context);

    private readonly ClientOptions _access = options.Access with
    {
        Time = context.Time,
        Logger = context.LoggerOf("Node"),
        CAFile = HasJoined(options) ? Path.Combine(options.Node.DataDirectory, ClusterInfo.ServingCAFile) : null,
    };

    /// <summary>Waits for the API server and the runtime as needed. Returns when the node has left.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var troubles = new Troubles(_node.DataDirectory, context.Warnings.WriteLine);
        troubles.ClearAll();
        using var failures = new LastingFailures(NodeTroubles.OfHost, troubles, context.Time);
        await new NodeHost(options, TroubleLog.AddTo(context, failures), administer).ServeAsync(stop);
    }

    private async Task ServeAsync(CancellationToken stop)
    {
        await using var monitor = AddressMonitor.Start(options.AddressTracking, context);
        _access.Servers.Learn(KnownMasters.ReadLearned(_node.DataDirectory));
        _access.Servers.EarliestGeneration = FollowedGeneration.Read(_node.DataDirectory);
        if (CreateCredentials() is { } credentials)
        {
            await credentials.PrepareAsync(stop);
        }

        if (HasJoined(options))
        {
            // The node has its certificate. The token would let whoever gets this disk become any other node.
            OwnFiles.Delete(_node.DataDirectory, [OwnFiles.BootstrapKubeconfig]);
        }

        await ClusterSession.RunAsync(Connect(_access), _access, context.Output, RunSessionAsync, stop);
        if (MachineFile.Find(_node.DataDirectory) is { IsMaster: false })
        {
            // Its pods have ended.
            OwnFiles.Delete(_node.DataDirectory, [HintFile.Runtime.Name]);
            MachineLife.In(_node.DataDirectory).Clear();
        }

        await context.Output.WriteLineAsync("this node has left its cluster", CancellationToken.None);
    }

    /// <summary>Only then are its kubeconfig and its CAs the node's own to change.</summary>
    private static bool HasJoined(NodeHostOptions options) =>
        MachineFile.Find(options.Node.DataDirectory) is { IsMaster: false }
        && options.Access.Kubeconfig == Path.Combine(options.Node.DataDirectory, "node.kubeconfig");

    private static ApiClient Connect(ClientOptions access) =>
        ApiClient.Connect(access).WithFieldManager(ComponentClients.NodeAgent);

    private NodeCredentials? CreateCredentials() =>
        _access.Kubeconfig is null ? null : new(_node.Name, _access, options.BootstrapKubeconfig);

    private async Task RunSessionAsync(ClusterSession session, CancellationToken stop)
    {
        await new RuntimeCheck(_node, context.Time).RunAsync(stop);
        (NetworkFeatures features, ApiClient reader) = await MachineNetwork.FindReaderAsync(
            _node.Network, session, () => Connect(_access with { ActsAs = MachineNetwork.User }));
        await using SharedInformers network = ComponentClients.CreateInformers(reader, context.Time, session.Logger);
        ApiDetour detour = ReadDetour();
        await using MachineNode node = await MachineNode.StartAsync(
            _node with { Network = features, Detour = detour, Server = _node.Server is null ? null : ServerAt },
            new NodeClients(session.Client, session.PodsOf(_node.Name), session.Informers.For<Service>(), network),
            context,
            stop);
        ContainerRuntimes.Record(_node.RuntimeEndpoint, _node.DataDirectory, context);
        MachineLife.In(_node.DataDirectory)
            .TryChange(record => record with { LastName = _node.Name }, context.Warnings.WriteLine);
        session.Informers.Start();
        network.Start();
        await context.Output.WriteLineAsync($"node {_node.Name} is registered", CancellationToken.None);
        await using var administering = new BackgroundWork(_administration.RunAsync);
        await using var tunnels =
            new BackgroundWork(new MasterTunnels(_access, _node.Name, node.Connector) { Detour = detour }.RunAsync);

        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop);
        NodeTrust? trust = _access.CAFile is null ? null : new(_node.DataDirectory, _access, CreateCredentials()!);
        Task[] loops =
        [
            StayConnectedAsync(session.Client, reader, node.Meter, linked.Token),
            node.StopWhenRemovedAsync(session.Client, _node.Name, trust is null ? null : trust.Observe, linked.Token),
            .. trust is null ? [] : (Task[])[trust.RunAsync(session.Client, linked.Token)],
        ];
        Task first = await Task.WhenAny(loops);
        await linked.CancelAsync();
        // The other loops fail only because they were cancelled.
        await Task.WhenAll(loops).IgnoreFailure();
        await first;
    }

    private ApiDetour ReadDetour()
    {
        var detour = new ApiDetour(HintFile.Detour.ReadEndPoints(_node.DataDirectory));
        detour.Changed += () => HintFile.Detour.TryWrite(
            _node.DataDirectory,
            detour.Addresses.Select(static address => $"{address}"),
            warning => _access.Logger.LogWarnings([warning]));
        return detour;
    }

    private NodeServerOptions ServerAt(IPAddress own) => _node.Server!(own) with
    {
        RespondAsMachine = _administration.RespondToAnyAsync,
        ObeyMaster = _administration.ObeyMasterAsync,
    };

    /// <summary>Follows the masters and renews the certificate, until it is cancelled.</summary>
    private async Task StayConnectedAsync(ApiClient client, ApiClient watcher, Meter meter, CancellationToken stop)
    {
        var follower = new ServerFollower(_access, client) { Watcher = watcher, Changed = SaveMasters };
        NodeCredentials? credentials = options.RotatesCertificates ? CreateCredentials() : null;
        credentials?.AddTo(meter);
        await await Task.WhenAny(
            follower.RunAsync(stop),
            credentials?.RenewAsync(client, stop) ?? Task.Delay(Timeout.InfiniteTimeSpan, context.Time, stop));
    }

    private void SaveMasters() => HintFile.Masters.TryWrite(
        _node.DataDirectory,
        _access.Servers.Learned.Select(static master => $"{master}"),
        warning => _access.Logger.LogWarnings([warning]));
}
