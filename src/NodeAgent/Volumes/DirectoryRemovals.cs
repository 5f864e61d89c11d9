using Keelson.Client;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Values;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Removes the directories of volumes that the node's annotations name, and answers there. A node reads its object with
/// each heartbeat anyway, and needs no right to see volumes that no pod of its own has.
/// </summary>
internal sealed class DirectoryRemovals(AgentContext agent)
{
    private readonly WakeSignal _wake = new(agent.Time, agent.Clock);

    /// <summary>The node's object was read.</summary>
    public void Observe(Node node)
    {
        if (RequestsOf(node).Any())
        {
            _wake.Set();
        }
        else
        {
            agent.Logger.Recovered(nameof(NodeLogMessages.DirectoryNotRemoved));
        }
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await _wake.WaitAsync(null, cancellation);
            foreach (string name in RequestsOf(agent.Node.Latest))
            {
                await RemoveAsync(name, cancellation);
            }
        }
    }

    private static IEnumerable<string> RequestsOf(Node node) => (node.Metadata.Annotations ?? [])
        .Where(static pair => pair.Value == NodeDirectories.Requested
            && pair.Key.StartsWith(NodeDirectories.RemovalPrefix, StringComparison.Ordinal))
        .Select(static pair => pair.Key[NodeDirectories.RemovalPrefix.Length..])
        .Where(PathSegment.IsValid);

    /// <summary>Empty unless the provisioner could have made it: an annotation must not erase anything else.</summary>
    private static string FormerPathOf(Node node, string name) => DirectoryVolume.IsProvisionedName(name)
        && node.Metadata.Annotations!.GetValueOrDefault(NodeDirectories.FormerPathPrefix + name) is ['/', ..] path
        && path.EndsWith($"/volumes/{name}", StringComparison.Ordinal) ? path : "";

    /// <summary>What fails or has to wait is tried again with the next heartbeat.</summary>
    private async Task RemoveAsync(string name, CancellationToken cancellation)
    {
        try
        {
            // Removing the others took time, and the request may have been withdrawn.
            Node node = await agent.Client.GetAsync<Node>("", agent.NodeName, cancellation);
            if (RequestsOf(node).Contains(name)
                && (!agent.Settings.KeepsFiles || await Task.Run(() => TryRemove(node, name), cancellation)))
            {
                string key = NodeDirectories.RemovalPrefix + name;
                await agent.Node.AnnotateAsync(key, NodeDirectories.Done, cancellation);
                agent.Logger.Recovered(nameof(NodeLogMessages.DirectoryNotRemoved), name);
            }
        }
        catch (Exception exception) when (
            exception is IOException or UnauthorizedAccessException or ApiException or HttpRequestException)
        {
            agent.Logger.DirectoryNotRemoved(name, exception.Message);
        }
    }

    /// <summary>A pod that was deleted by force, or while the node was away, may still be writing.</summary>
    private bool TryRemove(Node node, string name)
    {
        if (PodFolder.All(agent.Settings.DataDirectory).Any(pod => File.Exists(pod.MarkOf(name))))
        {
            return false;
        }

        MountPoints.RemoveTree(DirectoryVolume.PathOf(agent.Settings, name, FormerPathOf(node, name)));
        return true;
    }
}
