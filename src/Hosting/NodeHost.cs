using System.Diagnostics.Metrics;
using System.Net;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Failover;
using Keelson.Client.Machines;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Offline;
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
    /// <exception cref="NodeCopyException">Another machine is this node.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        string directory = _node.DataDirectory;
        var refusal = new NodeCopyException($"{CopiedNode.Describe(_node.Name)}; {CopiedNode.Advise(directory)}");
        if (HintFile.Copy.IsIn(directory))
        {
            throw refusal;
        }

        var troubles = new Troubles(_node.DataDirectory, context.Warnings.WriteLine);
        troubles.ClearAll();
        using var failures = new LastingFailures(NodeTroubles.OfHost, troubles, context.Time);
        try
        {
            await new NodeHost(options, TroubleLog.AddTo(context, failures), administer).ServeAsync(stop);
        }
        catch (NodeCopyException)
        {
            HintFile.Copy.TryWrite(directory, [], context.Warnings.WriteLine);
            OfflineObjects.Delete(HintFile.OfflineObjects.PathIn(directory));
            throw refusal;
        }
    }

    private async Task ServeAsync(CancellationToken stop)
    {
        await using var monitor = AddressMonitor.Start(options.AddressTracking, context);
        _access.Servers.Learn(KnownMasters.ReadLearned(_node.DataDirectory));
        _access.Servers.EarliestGeneration = FollowedGeneration.Read(_node.DataDirectory);
        string objects = HintFile.OfflineObjects.PathIn(_node.DataDirectory);
        if (!_node.IsAutonomous)
        {
            OfflineObjects.Delete(objects);
        }

        await using (var contact = new NodeContact(_node, _access, PrepareCredentialsAsync))
        {
            OfflineObjects? stored =
                _node.IsAutonomous ? new(objects, _node.Name, contact.Masters, context.Time, _access.Logger) : null;
            await contact.WaitAsync((_node.StartsOffline ? contact.Masters.Decided : contact.Prepared).WaitAsync(stop));
            await ClusterSession.RunAsync(
                contact.Client,
                _access,
                context.Output,
                (session, end) => RunOrLeaveAsync(session, contact, stored, end),
                stop);
        }

        OfflineObjects.Delete(objects);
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

    private static async Task RunUntilFirstEndsAsync(Func<CancellationToken, Task[]> start, CancellationToken stop)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] loops = start(linked.Token);
        Task first = await Task.WhenAny(loops);
        await linked.CancelAsync();
        // The other loops fail only because they were cancelled.
        await Task.WhenAll(loops).IgnoreFailure();
        await first;
    }

    private NodeCredentials? CreateCredentials() =>
        _access.Kubeconfig is null ? null : new(_node.Name, _access, options.BootstrapKubeconfig);

    private async Task PrepareCredentialsAsync(CancellationToken stop)
    {
        if (CreateCredentials() is { } credentials)
        {
            await credentials.PrepareAsync(stop);
        }

        if (HasJoined(options))
        {
            // The node has its certificate. The token would let whoever gets this disk become any other node.
            OwnFiles.Delete(_node.DataDirectory, [OwnFiles.BootstrapKubeconfig]);
        }
    }

    /// <summary>A removed node cannot register, so an agent that needs no master ends its pods.</summary>
    private async Task RunOrLeaveAsync(
        ClusterSession session, NodeContact contact, OfflineObjects? stored, CancellationToken stop)
    {
        try
        {
            await RunSessionAsync(session, contact, stored, stop);
        }
        catch (ApiException refusal) when (MachineRegister.ProvesRemoval(refusal))
        {
            await contact.Masters.Decided.WaitAsync(stop);
            if (await RunStaticPodsAsync(contact, stop))
            {
                throw;
            }
        }
    }

    /// <param name="stored">Null unless the node is autonomous.</param>
    private async Task RunSessionAsync(
        ClusterSession session, NodeContact contact, OfflineObjects? stored, CancellationToken stop)
    {
        await new RuntimeCheck(_node, context.Time).RunAsync(stop);
        bool isOffline = _node.StartsOffline && contact.Masters.IsOffline;
        bool startsAlone = isOffline && stored is { HasPods: true } && !contact.IsRemoved;
        KnownNetwork? known = startsAlone ? KnownNetwork.Find(_node.DataDirectory) : null;
        if (isOffline && known is null && !await RunStaticPodsAsync(contact, stop))
        {
            return;
        }

        ApiClient AsNetwork() => contact.ConnectAs(MachineNetwork.User);
        (NetworkFeatures features, ApiClient reader) = known is null
            ? await MachineNetwork.FindReaderAsync(_node.Network, session, AsNetwork)
            : (known.Limit(_node.Network), known.Reader == NetworkReader.Node ? session.Client : AsNetwork());
        ApiClient ForInformers(ApiClient client) =>
            stored is null ? client : new(new StoredLists(client.Connection, stored));
        await using var own = new ClusterSession(ForInformers(session.Client), _access);
        await using SharedInformers network =
            ComponentClients.CreateInformers(ForInformers(reader), context.Time, session.Logger);
        ApiDetour detour = ReadDetour();
        await using MachineNode node = await MachineNode.StartAsync(
            _node with
            {
                Network = features,
                Detour = detour,
                Server = _node.Server is null ? null : ServerAt,
                Contact = _node.StartsOffline ? contact.Masters : null,
                Stored = stored,
                MayHaveCopies = true,
            },
            new NodeClients(
                stored is null ? session.Client : new(new StoredReads(session.Client.Connection, stored)),
                own.PodsOf(_node.Name),
                own.Informers.For<Service>(),
                network),
            context,
            stop);
        NetworkReader chosen = features.Refusal is not null ? NetworkReader.Nobody
            : reader == session.Client ? NetworkReader.Node
            : NetworkReader.NetworkUser;
        (known ?? new(chosen, node.NameServer)).Save(_node.DataDirectory, context.Warnings.WriteLine);
        ContainerRuntimes.Record(_node.RuntimeEndpoint, _node.DataDirectory, context);
        MachineLife.In(_node.DataDirectory)
            .TryChange(record => record with { LastName = _node.Name }, context.Warnings.WriteLine);
        own.Informers.Start();
        network.Start();

        NodeTrust? trust = _access.CAFile is null ? null : new(_node.DataDirectory, _access, CreateCredentials()!);
        await RunUntilFirstEndsAsync(
            end =>
            [
                ServeMastersAsync(node, contact, reader, detour, end),
                node.StopWhenRemovedAsync(contact.Direct, _node.Name, trust is null ? null : trust.Observe, end),
                .. trust is null ? [] : (Task[])[trust.RunAsync(contact.Direct, end)],
            ],
            stop);
    }

    /// <summary>
    /// Runs the static pods until a master responds. This agent never registers, and leaves the other pods and the
    /// network's rules as they are, because it knows nothing about them. The next agent adopts its pods.
    /// </summary>
    /// <returns>False if the node has left its cluster instead.</returns>
    private async Task<bool> RunStaticPodsAsync(NodeContact contact, CancellationToken stop)
    {
        var none = new MasterContact(context.Time);
        var client = new ApiClient(new ContactConnection(none, () => contact.Direct.Connection) { FailsFast = true });
        await using SharedInformers empty = ComponentClients.CreateInformers(client, context.Time, _access.Logger);
        var features = new NetworkFeatures
        {
            ClusterDns = _node.Network.HasDns && KnownNetwork.Find(_node.DataDirectory)?.NameServer is { } own
                ? [$"{own}"]
                : _node.Network.ClusterDns,
            ClusterDomain = _node.Network.ClusterDomain,
        };
        await using MachineNode node = await MachineNode.StartAsync(
            _node with
            {
                Network = features,
                Server = null,
                Contact = none,
                Settings = contact.IsRemoved ? _node.Settings with { StaticPodDirectory = "" } : _node.Settings,
            },
            new NodeClients(client, empty.For<Pod>(), empty.For<Service>(), empty),
            context,
            stop);
        ContainerRuntimes.Record(_node.RuntimeEndpoint, _node.DataDirectory, context);
        await context.Output.WriteLineAsync(
            $"waiting for an API server, and starting only static pods: {contact.Masters.Reason}",
            CancellationToken.None);
        Task? removal = null;
        await RunUntilFirstEndsAsync(
            end =>
            [
                contact.WaitAsync(contact.Masters.WaitUntilOnlineAsync(end)),
                contact.KeepPreparedAsync(end),
                removal = File.Exists(_access.Kubeconfig)
                    ? node.StopWhenRemovedAsync(contact.Direct, _node.Name, seen: null, end)
                    : Task.Delay(Timeout.InfiniteTimeSpan, context.Time, end),
            ],
            stop);
        return !removal!.IsCompletedSuccessfully;
    }

    /// <summary>Does what a node does once it is registered, until it is cancelled.</summary>
    private async Task ServeMastersAsync(
        MachineNode node, NodeContact contact, ApiClient reader, ApiDetour detour, CancellationToken stop)
    {
        await RunUntilFirstEndsAsync(end => [node.Registered.WaitAsync(end), contact.KeepPreparedAsync(end)], stop);
        await context.Output.WriteLineAsync($"node {_node.Name} is registered", CancellationToken.None);
        await using var administering = new BackgroundWork(_administration.RunAsync);
        await using var tunnels =
            new BackgroundWork(new MasterTunnels(_access, _node.Name, node.Connector) { Detour = detour }.RunAsync);
        await StayConnectedAsync(contact.Direct, reader, node.Meter, stop);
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
