using Keelson.Hosting.Machines;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Hosting.Installation;

/// <summary>Takes a node or master off its machine. It needs no API server, and each step can be repeated.</summary>
internal sealed class Uninstallation(string directory, HostContext context)
{
    private const string RunFolder = "/run/keelson";

    /// <summary>While it exists, the service ends its pods when it stops: only it knows their hooks.</summary>
    private const string Marker = $"{RunFolder}/uninstalling";

    /// <summary>The directory may be one that has other things too, so only these are deleted.</summary>
    private static readonly string[] DataNames =
    [
        "store", "store.sock", "node", "containerd", "backups", "manifests", "images", "replaced-*", "*.kubeconfig*",
        "ingress.yaml", "spare", MachineDirectory.LockFile, "machine.json", .. HintFile.Names, "pki",
    ];

    private readonly Systemctl _systemd = new(context.Time);
    private readonly MachineNodeOptions _node = new("", "") { DataDirectory = directory };

    public static bool IsUnderway => File.Exists(Marker);

    /// <summary>Forgets an uninstallation that was interrupted.</summary>
    public static void Cancel() => Array.ForEach(IsUnderway ? [Marker] : (string[])[], File.Delete);

    /// <summary>Leaves no process, mount, rule or link. The units' files are the caller's.</summary>
    /// <exception cref="IOException">Something stays; the message says what.</exception>
    public async Task RunAsync()
    {
        Directory.CreateDirectory(RunFolder);
        await File.WriteAllTextAsync(Marker, "");
        await context.Output.WriteLineAsync("stopping the service and its pods");
        await DisableAsync(ServiceStart.Unit);
        await using FileStream? held = Directory.Exists(directory) ? MachineDirectory.Hold(directory) : null;
        var pods = new NodeRemoval(MachineNode.SettingsOf(_node, nameServer: null), context.Time);
        CniFolders plugins = HintFile.Runtime.Read(directory) is [[_, ..] socket]
            ? await ClearRuntimeAsync(socket, pods)
            : CniFolders.Default;
        await _systemd.StopAsync(OwnContainerd.Unit);
        await context.Output.WriteLineAsync("removing mounts, control groups, rules and links");
        await pods.ReleaseAsync();
        await new NetworkRemoval(_node.NodeDirectory, context.Time, context.LoggerOf("Node")).RunAsync(plugins);
        MountPoints.RemoveTree(RunFolder);
    }

    /// <summary>What is mounted in the directory is unmounted, and keeps its files.</summary>
    public void DeleteData()
    {
        if (!Directory.Exists(directory))
        {
            return;
        }

        foreach (string path in DataNames.SelectMany(name => Directory.GetFileSystemEntries(directory, name)))
        {
            MountPoints.RemoveTree(path);
        }

        if (!Directory.EnumerateFileSystemEntries(directory).Any() && !MountPoints.IsListed(directory))
        {
            Directory.Delete(directory);
        }
    }

    private async Task DisableAsync(string unit)
    {
        if (await _systemd.IsInstalledAsync(unit))
        {
            await _systemd.RunAsync("disable", "--now", unit);
        }
    }

    /// <returns>Where the runtime has its network plugins.</returns>
    private async Task<CniFolders> ClearRuntimeAsync(string socket, NodeRemoval pods)
    {
        bool isOwn = socket == OwnContainerd.Socket;
        if (isOwn && !await _systemd.IsInstalledAsync(OwnContainerd.Unit))
        {
            // An earlier run has removed the pods before the unit.
            return CniFolders.Default;
        }

        await (isOwn ? _systemd.RunAsync("start", OwnContainerd.Unit) : Task.CompletedTask);
        using var runtime = new CriRuntime(socket, context.Time);
        try
        {
            await (isOwn ? pods.WaitUntilServingAsync(runtime) : Task.CompletedTask);
            await pods.EndPodsAsync(runtime, hasOthers: !isOwn);
            if (!isOwn && await runtime.ReadHostsFolderAsync(CancellationToken.None) is not "" and var hosts)
            {
                new RegistryHosts([]).Write(hosts ?? NodeImages.DefaultHostsFolder);
            }

            return await runtime.ReadCniFoldersAsync(CancellationToken.None);
        }
        catch (RuntimeException exception)
        {
            throw new IOException(
                $"pods may still run, because the container runtime at {socket} fails: {exception.Message}. Start it "
                + $"and repeat this command; if it is gone, first delete {HintFile.Runtime.PathIn(directory)}",
                exception);
        }
    }
}
