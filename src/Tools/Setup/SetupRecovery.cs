using Keelson.Hosting.Backups;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Membership;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Membership;
using Keelson.Tools.Machines;
using Keelson.Tools.Processes;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>
/// What <c>keelson setup</c> does first to bring a cluster back: it restores on one master, and has the others set
/// their state aside. The flags are kept in between, so a setup that is cut short goes on without its backup.
/// </summary>
internal sealed class SetupRecovery(FormerMachine former, SharedFlags shared)
{
    public const string RejoinFlag = "--rejoin";

    private const int TokensMax = 100;

    private readonly string _directory = former.Directory;

    public Task<int> RestoreAsync(ClusterSource source, CancellationToken stop) => WhileStoppedAsync(async () =>
    {
        (BackupManifest manifest, string? name) = await MachineRestore.RestoreAsync(source, former, shared, stop);
        FlagSet simulated =
            manifest.SimulatedNodes > 0 ? [new(FlagNames.SimulatedNodes, $"{manifest.SimulatedNodes}")] : [];
        FlagSet cluster = FlagSet.Parse([.. manifest.Flags, .. ClusterFamily.KeepRanges(manifest.Flags)])
            .Where(flag => RestorePlan.Keeps(shared, flag.Name));
        former.Keep(WithName(former.FindKeptFlags(), name).WithDefaults([.. cluster, .. simulated]));
        HintFile.Restored.Write(_directory, []);
        return ExitCode.Success;
    });

    /// <summary>Says once how to go on after a restore, also in the setup after one that was cut short.</summary>
    public async Task FinishAsync()
    {
        if (HintFile.Restored.IsIn(_directory))
        {
            await DescribeOthersAsync();
            File.Delete(HintFile.Restored.PathIn(_directory));
        }
    }

    private async Task DescribeOthersAsync()
    {
        if (HintFile.ContinuousBackup.Read(_directory).Contains(Path.Combine(_directory, "backups")))
        {
            await Console.Out.WriteLineAsync(
                "\nThe continuous backup goes into this master's own data directory. To outlive the machines, give "
                + "each master --backup-dir or --continuous-backup s3; a backup does not carry those flags.");
        }

        if (MachineFile.Find(_directory) is null)
        {
            return;
        }

        string join = await LocalMaster.Open(_directory, TimeProvider.System)
            .CreateJoinCommandAsync(shared, MachineRole.Master, ClusterAccess.MasterTtl);
        // The line must not set the restored state aside if it is pasted here.
        Remember(FlagSet.Parse(join.Split(' ')).Find("--token")!);
        await Console.Out.WriteLineAsync($"""

            Run this on each other master, old or new, one after the other and within two hours:
              {join} {RejoinFlag}
            On an old arbiter, add {RejoinFlag} to the line of `keelson token create --arbiter`. If no master has its
            former address, run `keelson reconnect ADDRESS:PORT` on each node.
            """);
    }

    /// <summary>A restart for nothing would stop a cluster of one or two masters for a while.</summary>
    public async Task<bool> RunsInClusterOfAsync(string? token) =>
        token is not null && HintFile.Rejoined.Read(_directory).Contains(IdOf(token))
        && File.Exists(MachineFile.PathIn(_directory)) && await ServicePause.IsRunningAsync();

    /// <summary>
    /// Does nothing the second time: by then the machine is a member, without which there may be no majority.
    /// </summary>
    public async Task SetAsideAsync(MachineSettings settings)
    {
        if (settings.Join is not { Masters: not null, CAHash: not null, Token: { } token, Key: not null })
        {
            throw new FormatException($"{RejoinFlag} needs the whole line that joins a master or an arbiter");
        }

        if (HintFile.Rejoined.Read(_directory).Contains(IdOf(token)))
        {
            return;
        }

        if (OwnFiles.IsDataDirectory(_directory))
        {
            // Nothing is given up for a cluster that does not respond, or would refuse this line.
            RequireOther(await new MachineJoin(settings, shared).CreateJoin().OpenSecretsAsync(TimeProvider.System));
            await WhileStoppedAsync(SetStateAsideAsync);
        }

        PrivateFiles.CreateDirectory(_directory);
        Remember(token);
    }

    private static string IdOf(string token) => token.Split('.')[0];

    /// <summary>Under another name, the machine's node would end its pods.</summary>
    private static FlagSet WithName(FlagSet flags, string? name) => name is null || name == MachineSettings.HostName
        ? flags
        : flags.WithDefaults([new(FlagNames.NodeName, name)]);

    /// <summary>A second restore brings back the token of the first one's line, which must stay harmless.</summary>
    private void Remember(string token) =>
        HintFile.Rejoined.Write(_directory, HintFile.Rejoined.Read(_directory).Append(IdOf(token)).TakeLast(TokensMax));

    /// <summary>A cluster may have no majority without its member.</summary>
    private void RequireOther(MasterSecrets cluster)
    {
        if (cluster.StoreCluster is not { } id || id == IdentityFile.FindCluster(Path.Combine(_directory, "store")))
        {
            throw new IOException(
                "this line is not from a cluster that was restored since this machine joined, so nothing was changed. "
                + "`keelson status` checks the machine. If it was removed, stop it, run `keelson leave --force`, and "
                + $"join without {RejoinFlag}");
        }
    }

    private async Task<int> SetStateAsideAsync()
    {
        await using FileStream held = MachineDirectory.Hold(_directory);
        (string? name, FlagSet flags) = MachineRestore.FindOwnFlags(former);
        var replaced = new ReplacedState(_directory, TimeProvider.System.GetUtcNow());
        replaced.ReplaceWith([]);
        FlagSet own = flags.Where(flag => shared.Find(flag.Name) is null && flag.Name != FlagNames.SimulatedNodes);
        former.Keep(WithName(own, name));
        if (Directory.Exists(replaced.Folder))
        {
            await Console.Out.WriteLineAsync(
                $"The former store and keys are in {replaced.Folder}: delete that when all is well.");
        }

        return ExitCode.Success;
    }

    /// <summary>A service over another directory keeps running.</summary>
    private Task<int> WhileStoppedAsync(Func<Task<int>> work)
    {
        Systemd.RequireControl();
        return former.Unit is null ? work() : ServicePause.RunAsync(work);
    }
}
