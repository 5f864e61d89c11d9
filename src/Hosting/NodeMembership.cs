using System.Diagnostics.Metrics;
using System.Net;
using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Tunnels;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting;

/// <summary>A node's ties to its masters: its credentials, their addresses, its tunnels, and their orders.</summary>
internal sealed class NodeMembership(NodeHostOptions options, HostContext context, INodeAdministration administration)
{
    public MachineNodeOptions Node => options.Node;

    public HostContext Context => context;

    public ClientOptions Access { get; } = options.Access with
    {
        Time = context.Time,
        Logger = context.LoggerOf("Node"),
        CAFile = HasJoined(options) ? Path.Combine(options.Node.DataDirectory, ClusterInfo.ServingCAFile) : null,
    };

    public async Task PrepareCredentialsAsync(CancellationToken stop)
    {
        try
        {
            if (CreateCredentials() is { } credentials)
            {
                await credentials.PrepareAsync(stop);
            }
        }
        catch (NodeNameRefusedException refusal) when (HasJoined(options))
        {
            // With the token, a later start would take the name unattended, at a moment when its owner is off.
            OwnFiles.Delete(Node.DataDirectory, [OwnFiles.BootstrapKubeconfig]);
            throw new NodeNameRefusedException($"{refusal.Message}. Then run the line for joining again", refusal);
        }

        if (HasJoined(options))
        {
            // The node has its certificate. The token would let whoever gets this disk become any other node.
            OwnFiles.Delete(Node.DataDirectory, [OwnFiles.BootstrapKubeconfig]);
        }
    }

    /// <summary>Null unless the node follows rotations of the CAs.</summary>
    public NodeTrust? CreateTrust() =>
        Access.CAFile is null ? null : new(Node.DataDirectory, Access, CreateCredentials()!);

    /// <summary>Does what a node does once it is registered, until it is cancelled.</summary>
    public async Task ServeMastersAsync(
        MachineNode node, NodeContact contact, ApiClient reader, ApiDetour detour, CancellationToken stop)
    {
        await BackgroundWork.RunUntilFirstEndsAsync(
            end => [node.Registered.WaitAsync(end), contact.KeepPreparedAsync(end)], stop);
        await context.Output.WriteLineAsync($"node {Node.Name} is registered", CancellationToken.None);
        await using var administering = new BackgroundWork(administration.RunAsync);
        await using var tunnels =
            new BackgroundWork(new MasterTunnels(Access, Node.Name, node.Connector) { Detour = detour }.RunAsync);
        await StayConnectedAsync(contact.Direct, reader, node.Meter, stop);
    }

    public ApiDetour ReadDetour()
    {
        var detour = new ApiDetour(HintFile.Detour.ReadEndPoints(Node.DataDirectory));
        detour.Changed += () => HintFile.Detour.TryWrite(
            Node.DataDirectory,
            detour.Addresses.Select(static address => $"{address}"),
            warning => Access.Logger.LogWarnings([warning]));
        return detour;
    }

    public NodeServerOptions ServerAt(IPAddress own) => Node.Server!(own) with
    {
        RespondAsMachine = administration.RespondToAnyAsync,
        ObeyMaster = administration.ObeyMasterAsync,
    };

    /// <summary>Only then are its kubeconfig and its CAs the node's own to change.</summary>
    private static bool HasJoined(NodeHostOptions options) =>
        MachineFile.Find(options.Node.DataDirectory) is { IsMaster: false }
        && options.Access.Kubeconfig == Path.Combine(options.Node.DataDirectory, "node.kubeconfig");

    private NodeCredentials? CreateCredentials() =>
        Access.Kubeconfig is null ? null : new(Node.Name, Access, options.BootstrapKubeconfig);

    /// <summary>Follows the masters and renews the certificate, until it is cancelled.</summary>
    private async Task StayConnectedAsync(ApiClient client, ApiClient watcher, Meter meter, CancellationToken stop)
    {
        var follower = new ServerFollower(Access, client) { Watcher = watcher, Changed = SaveMasters };
        NodeCredentials? credentials = options.RotatesCertificates ? CreateCredentials() : null;
        credentials?.AddTo(meter);
        await await Task.WhenAny(
            follower.RunAsync(stop),
            credentials?.RenewAsync(client, stop) ?? Task.Delay(Timeout.InfiniteTimeSpan, context.Time, stop));
    }

    private void SaveMasters() => HintFile.Masters.TryWrite(
        Node.DataDirectory,
        Access.Servers.Learned.Select(static master => $"{master}"),
        warning => Access.Logger.LogWarnings([warning]));
}
