using Keelson.Client;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Offline;

namespace Keelson.Hosting;

/// <summary>Runs this machine as a node of a cluster whose control plane is elsewhere.</summary>
internal sealed class NodeHost(
    NodeHostOptions options, HostContext context, Func<HostContext, INodeAdministration> administer)
{
    private readonly MachineNodeOptions _node = options.Node;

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
            HostContext own = TroubleLog.AddTo(context, failures);
            await ServeAsync(new NodeMembership(options, own, administer(own)), stop);
        }
        catch (NodeCopyException)
        {
            HintFile.Copy.TryWrite(directory, [], context.Warnings.WriteLine);
            OfflineObjects.Delete(HintFile.OfflineObjects.PathIn(directory));
            throw refusal;
        }
    }

    private async Task ServeAsync(NodeMembership membership, CancellationToken stop)
    {
        ClientOptions access = membership.Access;
        await using var monitor = AddressMonitor.Start(options.AddressTracking, membership.Context);
        access.Servers.Learn(KnownMasters.ReadLearned(_node.DataDirectory));
        access.Servers.EarliestGeneration = FollowedGeneration.Read(_node.DataDirectory);
        string objects = HintFile.OfflineObjects.PathIn(_node.DataDirectory);
        if (!_node.IsAutonomous)
        {
            OfflineObjects.Delete(objects);
        }

        await using (var contact = new NodeContact(_node, access, membership.PrepareCredentialsAsync))
        {
            OfflineObjects? stored =
                _node.IsAutonomous ? new(objects, _node.Name, contact.Masters, context.Time, access.Logger) : null;
            await contact.WaitAsync((_node.StartsOffline ? contact.Masters.Decided : contact.Prepared).WaitAsync(stop));
            await ClusterSession.RunAsync(
                contact.Client, access, context.Output, new NodeSession(membership, contact, stored).RunAsync, stop);
        }

        OfflineObjects.Delete(objects);
        if (MachineFile.Find(_node.DataDirectory) is { IsMaster: false })
        {
            // Its pods have ended.
            OwnFiles.Delete(_node.DataDirectory, [HintFile.Runtime.Name]);
            MachineLife.In(_node.DataDirectory).Clear();
            HintFile.Left.TryWrite(_node.DataDirectory, [], context.Warnings.WriteLine);
        }

        await context.Output.WriteLineAsync("this node has left its cluster", CancellationToken.None);
    }
}
