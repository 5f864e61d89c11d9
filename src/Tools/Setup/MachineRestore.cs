using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Text;
using Keelson.Machines.Backups;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;
using Keelson.Store;
using Keelson.Tools.Progress;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>Restores a cluster into a data directory, and says how to start it.</summary>
internal sealed class MachineRestore(FormerMachine former, SharedFlags shared, RestoreKind kind)
{
    private const string OtherMachines = """

        Stop the old masters that still run. Then, once this one does:
          masters  `keelson leave --force` on an old one, and the line of `keelson token create --master`
          nodes    `keelson reconnect ADDRESS:PORT` on each, if this master has a new address
          others   `keelson status` shows the machines that are missing, and `keelson leave NAME` removes one
        """;

    /// <summary>After <c>keelson install</c>, the same command line has always been a rehearsal in ./data.</summary>
    public static string? FindSetUp() =>
        DataDirectories.FindInstalled() is { } installed && MachineLife.In(
            installed).TryRead() is null or { IsSetUp: true }
            ? installed
            : null;

    public static async Task RunAsync(
        ClusterSource source, string directory, SharedFlags shared, CancellationToken stop)
    {
        MachineLife.In(directory).Settle(new MachineCommand.Prepare(), Console.Error.WriteLine);
        var former = FormerMachine.In(directory);
        RevokedMachine[] revoked = RevokedMachine.ReadWithFormer(directory);
        (BackupManifest manifest, string? name) = await new MachineRestore(former, shared, RestoreKind.Directory)
            .RestoreAsync(source, revoked is [] ? null : folder => RevokedMachine.SaveAsFormer(folder, revoked), stop);
        await Console.Out.WriteLineAsync(
            $"\nThis starts it with the cluster's flags:\n  {DescribeStart(manifest, former, name, shared)}",
            CancellationToken.None);
        if (manifest.AcceptsMachines)
        {
            await Console.Out.WriteLineAsync(OtherMachines, CancellationToken.None);
            string[]? undone = revoked is [] ? null : RevokedMachine.NamesAfter(manifest.Revision, revoked);
            if (undone is not [])
            {
                await Console.Out.WriteLineAsync(
                    $"  removed  {RestoredRemovals.DescribeUndone(undone)}", CancellationToken.None);
            }
        }
    }

    /// <summary>Lets a master or arbiter serve again that waits for a restore.</summary>
    public static async Task AbandonAsync(string directory)
    {
        MachineDirectory.Read(directory);
        string? restorer = RestoreHold.FindRestorer(directory);
        RestoreHold.Release(directory, hold: null);
        await Console.Out.WriteLineAsync(restorer is null
            ? "This machine waits for no restore."
            : $"This machine no longer waits for the restore by {restorer}, and serves its own cluster again.");
    }

    /// <param name="stage">Adds files to the folder that it is given, which take effect with the backup.</param>
    /// <returns>Also the machine's name so far; null if it had none.</returns>
    public async Task<(BackupManifest Manifest, string? Name)> RestoreAsync(
        ClusterSource source, Action<string>? stage, CancellationToken stop)
    {
        string directory = former.Directory;
        (string? name, FlagSet kept) = FindOwnFlags(former);
        var restore = new ClusterRestore(TimeProvider.System, new RestoreProgress())
        {
            Kind = kind,
            MayCompress = !UpgradeFolder.MayGoBack(),
            Stage = (manifest, folder) =>
            {
                if (kind != RestoreKind.Directory || kept.Count > 0 || former.Unit is not null)
                {
                    (former with { Directory = folder }).Keep(ChooseFlags(manifest, kept, name));
                }

                stage?.Invoke(folder);
            },
        };
        (BackupManifest manifest, RestoreResult store, string? replaced) =
            await restore.RunAsync(source, directory, stop);
        await Console.Out.WriteLineAsync($"""
            restored the cluster as of {manifest.Created:u} into {directory}, at revision {store.Revision}
            {DescribeFiles(directory, replaced)}
            """, CancellationToken.None);
        if (ClusterSettings.Parse(manifest.Flags).StoreUrls is { } endpoints)
        {
            await Console.Error.WriteLineAsync(
                $"The objects were in the store at {endpoints}; now the master has them.", CancellationToken.None);
        }

        if (store.AuthWasEnabled)
        {
            await Console.Error.WriteLineAsync(
                "That store had users, and this one asks for them too: `etcdctl auth disable` as its root ends that.",
                CancellationToken.None);
        }

        return (manifest, name);
    }

    /// <summary>The machine keeps its own flags, and the backup decides those of the cluster.</summary>
    private FlagSet ChooseFlags(BackupManifest manifest, FlagSet before, string? name)
    {
        FlagSet all = [.. before.Where(flag => shared.Find(flag.Name) is null), .. FlagSet.Parse(manifest.Flags)];
        FlagSet flags = all.Where(flag => RestorePlan.Keeps(shared, flag.Name));
        if (kind == RestoreKind.Directory)
        {
            // The rest is in the line that the command prints.
            return flags;
        }

        FlagSet simulated =
            manifest.SimulatedNodes > 0 ? [new(FlagNames.SimulatedNodes, $"{manifest.SimulatedNodes}")] : [];
        return FormerMachine.WithName(flags, name)
            .WithDefaults([.. FlagSet.Parse(ClusterFamily.KeepRanges(manifest.Flags)), .. simulated])
            .Where(flag => kind != RestoreKind.Drill || !RestorePlan.ClaimsAddress(flag));
    }

    /// <param name="name">The machine's name so far. Under another name, its node would end its pods.</param>
    private static string DescribeStart(BackupManifest manifest, FormerMachine former, string? name, SharedFlags shared)
    {
        string directory = former.Directory;
        string[] own = name is null || name == MachineSettings.HostName ? [] : [$"{FlagNames.NodeName}={name}"];
        if (FindSetUp() == directory)
        {
            IEnumerable<string> flags = RestorePlan.LineOf(shared, manifest, directory, null).Skip(2);
            return ShellLine.Of(["keelson", "setup", .. flags, .. own]);
        }

        string? runtime = former.FindRuntime() ?? ContainerRuntimes.DefaultSockets.FirstOrDefault(Path.Exists);
        return ShellLine.Of([.. RestorePlan.LineOf(shared, manifest, directory, runtime), .. own]);
    }

    private static string DescribeFiles(string directory, string? replaced) =>
        (replaced is null ? "" : $"The former store and keys are in {replaced}: delete that when all is well.\n")
        + (Directory.Exists(Path.Combine(directory, "node"))
            ? "This node's pods and volumes are kept as they are."
            : "A backup has no volumes. Keep node/volumes of the former data directory, or move it into this one.");

    /// <summary>What belongs to the machine, not to its cluster, outlasts the restore.</summary>
    public static (string? Name, FlagSet Flags) FindOwnFlags(FormerMachine former)
    {
        try
        {
            return (former.FindName(), former.FindKeptFlags());
        }
        catch (IOException exception)
        {
            // Damage to the former state must not prevent its replacement.
            Console.Error.WriteLine($"this machine's former name and flags are not known: {exception.Message}");
            return (null, []);
        }
    }
}
