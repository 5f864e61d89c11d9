using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.Network.Services;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Network.Proxy;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network;

/// <summary>Takes a node's network off its machine when no agent runs, and so without the API server.</summary>
/// <param name="directory">The node's data directory.</param>
internal sealed class NetworkRemoval(string directory, TimeProvider time, ILogger logger)
{
    /// <exception cref="IOException">The kernel refused, or another node runs on this machine.</exception>
    public async Task RunAsync(CniFolders folders)
    {
        using var rules = new TableLock();
        rules.Take();
        var files = new CniInstallation(folders, Path.GetFullPath(Path.Combine(directory, "cni")));
        if (files.OtherOwner is { } other)
        {
            // Links, routes and tables have the same names for every node, and that node's pods may still run.
            logger.NetworkNotRemoved($"it belongs to the node in {Path.GetDirectoryName(other)}");
            return;
        }

        await WireGuardRemoval.RunAsync(directory, new WireGuardTools([], time), static work => work());
        RemovePodNetwork(files);
        new EncryptedRangesFile(directory).Write([]);
        LocalAddresses.RemoveRecorded(directory);
        if (new Tool("nft", time).Find() is null)
        {
            return;
        }

        foreach (IPFamily family in Enum.GetValues<IPFamily>())
        {
            await new KernelTable(new ProxyNode("", family), time, logger).RemoveAsync(CancellationToken.None);
        }

        var firewall = new HostFirewall(static () => null, time, logger);
        await firewall.SetAsync(await firewall.ListChainsAsync(CancellationToken.None), [], CancellationToken.None);
    }

    private static void RemovePodNetwork(CniInstallation files)
    {
        using var kernel = new KernelNetwork();
        foreach (Link link in kernel.Links.List().Where(static link => PodInterfaces.IsName(link.Name)))
        {
            kernel.Links.Remove(link.Name);
        }

        List<string> problems = [];
        new RouteWriter(kernel, problems).Write([], [], new RouteSettings(PodNetworkMode.None));
        files.RemoveConfiguration();
        files.RemovePrograms(Environment.ProcessPath!);
        if (problems.Count > 0)
        {
            throw new IOException(problems[0]);
        }
    }
}
