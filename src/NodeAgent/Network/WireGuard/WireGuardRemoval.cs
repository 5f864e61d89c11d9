using Keelson.Network.WireGuard;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>Takes a node's WireGuard off its machine.</summary>
internal static class WireGuardRemoval
{
    /// <summary>The keys are made first and go last, so without them there is nothing to remove.</summary>
    /// <param name="directory">The node's.</param>
    /// <param name="onNode">Runs work in the node's network namespace.</param>
    /// <exception cref="IOException">The kernel or the file system refused.</exception>
    public static async Task RunAsync(string directory, WireGuardTools tools, Action<Action> onNode)
    {
        if (!File.Exists(NodeKeys.PathIn(directory)))
        {
            return;
        }

        onNode(static () =>
        {
            using var kernel = new KernelNetwork();
            DeviceWriter.RemoveOthers(kernel, kept: null);
        });
        if (tools.HasNft)
        {
            await tools.WriteRulesAsync(MeshGuard.Removal, CancellationToken.None);
        }

        File.Delete(PeerReport.PathIn(directory));
        File.Delete(NodeKeys.PathIn(directory));
    }
}
