using System.Security.Cryptography;
using Keelson.Client;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Status;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Keys;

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
            // A rotation that was begun later takes this one's place.
            foreach (Node node in (await ListAsync()).Where(node => !asked.Contains(node.Metadata.Name)))
            {
                await NodeTrust.AnnotateAsync(client, node, WellKnown.WireGuardRotationAnnotation, id, wait.Stop);
                asked.Add(node.Metadata.Name);
            }

            nodes = Array.FindAll(await ListAsync(), IsBehind);
            return Array.FindAll(nodes, NodeDrain.IsReady) is [_, ..] ready ? $"the nodes {NamesOf(ready)}" : null;
        });
        if (nodes.Length > 0)
        {
            await wait.Context.Output.WriteLineAsync(
                $"not ready, and keeping the old keys until they run again: {NamesOf(nodes)}");
        }
    }

    private static string NamesOf(Node[] nodes) => Finding.List(nodes.Select(static node => node.Metadata.Name));

    /// <summary>A node names the rotation after its keys (docs/formats/wireguard.md).</summary>
    private static bool IsBehind(Node node) =>
        node.Metadata.Annotations![WellKnown.WireGuardKeysAnnotation].Split(' ').ElementAtOrDefault(2)
        != node.Metadata.Annotations.GetValueOrDefault(WellKnown.WireGuardRotationAnnotation);

    private async Task<Node[]> ListAsync() =>
    [
        .. (await client.ListAsync<Node>("", new(), wait.Stop)).Items
            .Where(static node => node.Metadata.Annotations?.ContainsKey(WellKnown.WireGuardKeysAnnotation) == true),
    ];
}
