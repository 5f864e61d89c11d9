using System.Security.Cryptography;
using Keelson.Client;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Status;
using Keelson.Network.WireGuard;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Keys;

/// <summary>
/// Asks every node to replace its WireGuard keys. The request stays in its Node, so it can be interrupted and
/// repeated, and a node that is off follows when it starts.
/// </summary>
internal sealed class WireGuardRotation(ApiClient client, RotationWait wait)
{
    /// <summary>Returns when each ready node has published new keys.</summary>
    /// <exception cref="IOException">No node uses WireGuard, or one takes too long.</exception>
    public async Task RunAsync()
    {
        string id = RandomNumberGenerator.GetHexString(8, lowercase: true);
        Node[] nodes = [];
        await wait.DoAsync(async () => nodes = await ListAsync());
        if (nodes.Length == 0)
        {
            throw new IOException("no node has WireGuard keys: only nodes with --pod-network wireguard make them");
        }

        await wait.Context.Output.WriteLineAsync($"replacing the keys of {Finding.Count(nodes.Length, "node")}");
        HashSet<string> asked = [];
        await wait.UntilAsync(async () =>
        {
            // Each node is asked once, so a rotation that was begun later takes this one's place.
            nodes = Array.FindAll(await ListAsync(), node => !asked.Contains(node.Metadata.Name) || IsBehind(node));
            foreach (Node node in nodes.Where(node => !asked.Contains(node.Metadata.Name)))
            {
                await NodeTrust.AnnotateAsync(client, node, WellKnown.WireGuardRotationAnnotation, id, wait.Stop);
                asked.Add(node.Metadata.Name);
            }

            return Array.FindAll(nodes, NodeStates.IsReady) is [_, ..] ready ? $"the nodes {NamesOf(ready)}" : null;
        });
        if (nodes.Length > 0)
        {
            await wait.Context.Output.WriteLineAsync(
                $"not ready, and keeping the old keys until they run again: {NamesOf(nodes)}");
        }
    }

    private static string NamesOf(Node[] nodes) => Finding.List(nodes.Select(static node => node.Metadata.Name));

    private static bool IsBehind(Node node) => PublishedKeys.Of(node)?.Rotation != PublishedKeys.WantedRotationOf(node);

    private async Task<Node[]> ListAsync() =>
    [
        .. (await client.ListAsync<Node>("", new(), wait.Stop)).Items
            .Where(static node => node.Metadata.Annotations?.ContainsKey(WellKnown.WireGuardKeysAnnotation) == true),
    ];
}
