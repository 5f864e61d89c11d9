using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Machines.Installation;

/// <summary>Takes a node or master off its machine. It needs no API server, and each step can be repeated.</summary>
internal sealed class Uninstallation(string directory, HostContext context)
{
    private const string RunFolder = "/run/keelson";

    /// <summary>While it exists, the service ends its pods when it stops: only it knows their hooks.</summary>
    private const string Marker = $"{RunFolder}/uninstalling";

    private readonly Systemctl _systemd = new(context.Time);
    private readonly MachineNodeOptions _node = new("", "") { DataDirectory = directory };

    /// <summary>False for a directory that is missing or not ours, in which nothing is changed.</summary>
    public required bool HasData { get; init; }

    public static bool IsUnderway => File.Exists(Marker);

    /// <summary>Forgets an uninstallation that was interrupted.</summary>
    public static void Cancel() => Array.ForEach(IsUnderway ? [Marker] : (string[])[], File.Delete);

    /// <summary>Leaves no process, mount, rule or link. The units' files are the caller's.</summary>
    /// <param name="ofUnit">The socket of the container runtime that the unit names; null for none.</param>
    /// <exception cref="IOException">Something stays; the message says what.</exception>
    public async Task RunAsync(string? ofUnit)
    {
        Directory.CreateDirectory(RunFolder);
        await File.WriteAllTextAsync(Marker, "");
        await context.Output.WriteLineAsync("stopping the service and its pods");
        await DisableAsync(ServiceStart.Unit);
        using IDisposable? held = HasData ? MachineLife.In(directory).Hold() : null;
        var pods = new NodeRemoval(MachineNode.SettingsOf(_node, nameServer: null), context.Time);
        string? runtime = await FindRuntimeAsync(ofUnit);
        CniFolders plugins = runtime is null ? CniFolders.Default : await ClearRuntimeAsync(runtime, pods);
        if (HasData)
        {
            new HostsFolder(directory).RemoveFiles();
        }

        await _systemd.StopAsync(OwnContainerd.Unit);
        await context.Output.WriteLineAsync("removing mounts, control groups, rules and links");
        await pods.ReleaseAsync(new SystemdSlices(context.Time));
        await new NetworkRemoval(_node.NodeDirectory, context.Time, context.LoggerOf("Node")).RunAsync(plugins);
        MountPoints.RemoveTree(RunFolder);
    }

    /// <summary>Version 0.3 did not record it.</summary>
    private async Task<string?> FindRuntimeAsync(string? ofUnit)
    {
        if (HintFile.Runtime.Read(directory) is [[_, ..] recorded])
        {
            return recorded;
        }

        return Path.Exists(ofUnit) ? ofUnit : await new FormerRuntime(directory, context.Time).FindAsync();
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
        bool mayHavePods = Path.Exists(socket) || new OwnContainerd(directory).IsConfigured;
        if (isOwn && !(mayHavePods && await _systemd.IsInstalledAsync(OwnContainerd.Unit)))
        {
            // An earlier run has removed the pods before the runtime's files and its unit.
            return CniFolders.Default;
        }

        if (isOwn)
        {
            await _systemd.RunAsync("start", OwnContainerd.Unit);
        }

        using var runtime = new CriRuntime(socket, context.Time) { Logger = context.LoggerOf("Node") };
        try
        {
            if (isOwn)
            {
                await pods.WaitUntilServingAsync(runtime);
            }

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
