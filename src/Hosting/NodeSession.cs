using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Machines;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Offline;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting;

/// <summary>Chooses and runs a node's agent: the whole one, or one for static pods while the node is offline.</summary>
/// <param name="stored">Null unless the node is autonomous.</param>
internal sealed class NodeSession(NodeMembership membership, NodeContact contact, OfflineObjects? stored)
{
    private readonly MachineNodeOptions _node = membership.Node;
    private readonly ClientOptions _access = membership.Access;
    private readonly HostContext _context = membership.Context;

    /// <summary>Returns when the node has left its cluster.</summary>
    public async Task RunAsync(ClusterSession session, CancellationToken stop)
    {
        try
        {
            await RunAgentAsync(session, stop);
        }
        catch (ApiException refusal) when (MachineRegister.ProvesRemoval(refusal))
        {
            // A removed node cannot register, so an agent that needs no master ends its pods.
            await contact.Masters.Decided.WaitAsync(stop);
            if (await RunStaticPodsAsync(stop))
            {
                throw;
            }
        }
    }

    private async Task RunAgentAsync(ClusterSession session, CancellationToken stop)
    {
        await new RuntimeCheck(_node, _context.Time).RunAsync(stop);
        bool isOffline = _node.StartsOffline && contact.Masters.IsOffline;
        bool startsAlone = isOffline && stored is { HasPods: true } && !contact.IsRemoved;
        KnownNetwork? known = startsAlone ? KnownNetwork.Find(_node.DataDirectory) : null;
        if (isOffline && known is null && !await RunStaticPodsAsync(stop))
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
            ComponentClients.CreateInformers(ForInformers(reader), _context.Time, session.Logger);
        ApiDetour detour = membership.ReadDetour();
        await using MachineNode node = await MachineNode.StartAsync(
            _node with
            {
                Network = features,
                Detour = detour,
                Server = _node.Server is null ? null : membership.ServerAt,
                Contact = _node.StartsOffline ? contact.Masters : null,
                Stored = stored,
                MayHaveCopies = true,
            },
            new NodeClients(
                stored is null ? session.Client : new(new StoredReads(session.Client.Connection, stored)),
                own.PodsOf(_node.Name),
                own.Informers.For<Service>(),
                network),
            _context,
            stop);
        NetworkReader chosen = features.Refusal is not null ? NetworkReader.Nobody
            : reader == session.Client ? NetworkReader.Node
            : NetworkReader.NetworkUser;
        (known ?? new(chosen, node.NameServer)).Save(_node.DataDirectory, _context.Warnings.WriteLine);
        ContainerRuntimes.Record(_node.RuntimeEndpoint, _node.DataDirectory, _context);
        MachineLife.In(_node.DataDirectory)
            .TryChange(record => record with { LastName = _node.Name }, _context.Warnings.WriteLine);
        own.Informers.Start();
        network.Start();

        NodeTrust? trust = membership.CreateTrust();
        await BackgroundWork.RunUntilFirstEndsAsync(
            end =>
            [
                membership.ServeMastersAsync(node, contact, reader, detour, end),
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
    private async Task<bool> RunStaticPodsAsync(CancellationToken stop)
    {
        var none = new MasterContact(_context.Time);
        var client = new ApiClient(new ContactConnection(none, () => contact.Direct.Connection) { FailsFast = true });
        await using SharedInformers empty = ComponentClients.CreateInformers(client, _context.Time, _access.Logger);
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
            _context,
            stop);
        ContainerRuntimes.Record(_node.RuntimeEndpoint, _node.DataDirectory, _context);
        await _context.Output.WriteLineAsync(
            $"waiting for an API server, and starting only static pods: {contact.Masters.Reason}",
            CancellationToken.None);
        Task? removal = null;
        await BackgroundWork.RunUntilFirstEndsAsync(
            end =>
            [
                contact.WaitAsync(contact.Masters.WaitUntilOnlineAsync(end)),
                contact.KeepPreparedAsync(end),
                removal = File.Exists(_access.Kubeconfig)
                    ? node.StopWhenRemovedAsync(contact.Direct, _node.Name, seen: null, end)
                    : Task.Delay(Timeout.InfiniteTimeSpan, _context.Time, end),
            ],
            stop);
        return !removal!.IsCompletedSuccessfully;
    }
}
