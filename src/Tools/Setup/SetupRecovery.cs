using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Membership;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Membership;
using Keelson.Tools.Machines;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>
/// Brings the other masters into a cluster that <see cref="SetupRestore"/> has restored: on the restored master it has
/// them rejoin, and on each of them it sets the former state aside. A setup that is cut short can be repeated.
/// </summary>
internal sealed class SetupRecovery(FormerMachine former, SharedFlags shared)
{
    public const string RejoinFlag = "--rejoin";

    private const string DrillNote =
        "\nThis is a drill: the cluster of the backup continues as before. The copy has none of its nodes or pods, "
        + "and makes no backups. `keelson uninstall --delete-data` ends the drill.";

    private readonly string _directory = former.Directory;
    private readonly MachineLife _life = MachineLife.In(former.Directory);

    /// <summary>Ends a restore, also in the setup after one that was cut short.</summary>
    /// <param name="timeout">How long each old master may take to rejoin.</param>
    public async Task FinishAsync(TimeSpan timeout)
    {
        if (_life.Read() is { Stage: MachineStage.Restored } restored)
        {
            string[] stopped = await GatherOthersAsync(restored.IsDrill, timeout);
            _life.Change(static record => record with { Stage = MachineStage.Settled });
            if (stopped.Length > 0)
            {
                throw new IOException(
                    $"the cluster is restored, but has to do without {string.Join(", ", stopped)}: see above");
            }
        }
    }

    /// <inheritdoc cref="RestoreFollowers.RunAsync" path="/returns"/>
    private async Task<string[]> GatherOthersAsync(bool isDrill, TimeSpan timeout)
    {
        if (isDrill)
        {
            await Console.Out.WriteLineAsync(DrillNote);
            return [];
        }

        if (HintFile.ContinuousBackup.Read(_directory).Contains(Path.Combine(_directory, "backups")))
        {
            await Console.Out.WriteLineAsync(
                "\nThe continuous backup goes into this master's own data directory. To outlive the machines, give "
                + "each master --backup-dir or --continuous-backup s3; a backup does not carry those flags.");
        }

        if (MachineFile.Find(_directory) is null or { LacksAddress: true })
        {
            return [];
        }

        LocalMaster master = LocalMaster.Open(_directory, TimeProvider.System) with { NamesOwnAddress = true };
        string join = await master.CreateJoinCommandAsync(shared, MachineRole.Master, ClusterAccess.MasterTtl);
        // The line must not set the restored state aside if it is pasted here.
        _life.Change(record => record.WithToken(IdOf(FlagSet.Parse(join.Split(' ')).Find("--token")!)));
        string[] stopped = await new RestoreFollowers(master, shared, timeout).RunAsync(join);
        await RestoredRemovals.ReportAsync(master);
        return stopped;
    }

    /// <summary>Without the flag, an old master would start in its former cluster, and wait there.</summary>
    /// <exception cref="IOException">The line is for another cluster than this master's or arbiter's.</exception>
    public async Task RequireNoRejoinAsync(MachineSettings settings)
    {
        if (settings.Join is not { Masters: not null, CAHash: not null, Token: not null, Key: not null }
            || IdentityFile.FindCluster(Path.Combine(_directory, "store")) is not { } own)
        {
            return;
        }

        MasterSecrets cluster;
        try
        {
            cluster = await new MachineJoin(settings, shared).CreateJoin().OpenSecretsAsync(TimeProvider.System);
        }
        catch (IOException)
        {
            // A machine that has joined may always repeat its line, whose token has long expired.
            return;
        }

        if (cluster.StoreCluster is { } id && id != own)
        {
            throw new IOException(
                "this line is from another cluster than this machine's, as after a restore, so nothing was changed. "
                + $"Add {RejoinFlag} to set the machine's former state aside, and join that cluster");
        }
    }

    /// <summary>A restart for nothing would stop a cluster of one or two masters for a while.</summary>
    public async Task<bool> RunsInClusterOfAsync(string? token) =>
        token is not null && _life.TryRead() is { Membership: not null, UsedTokens: { } used }
        && used.Contains(IdOf(token)) && await new InstalledService().IsRunningAsync();

    /// <summary>
    /// Does nothing the second time: by then the machine is a member, without which there may be no majority.
    /// </summary>
    public async Task SetAsideAsync(MachineSettings settings)
    {
        if (settings.Join is not { Masters: not null, CAHash: not null, Token: { } token, Key: not null })
        {
            throw new FormatException($"{RejoinFlag} needs the whole line that joins a master or an arbiter");
        }

        if (_life.Settle(new MachineCommand.Rejoin(IdOf(token))) != MachineAction.SetAside)
        {
            return;
        }

        if (OwnFiles.IsDataDirectory(_directory))
        {
            // Nothing is given up for a cluster that does not respond, or would refuse this line.
            RequireOther(await new MachineJoin(settings, shared).CreateJoin().OpenSecretsAsync(TimeProvider.System));
            await former.WhileStoppedAsync(() => SetStateAsideAsync(IdOf(token)));
        }
        else
        {
            _life.Change(record => record.WithToken(IdOf(token)));
        }
    }

    private static string IdOf(string token) => token.Split('.')[0];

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

    private async Task SetStateAsideAsync(string token)
    {
        using IDisposable held = _life.Hold();
        (string? name, FlagSet flags) = MachineRestore.FindOwnFlags(former);
        string stage = _life.Files.PathOf(StateExchange.Stage);
        _life.Files.DeleteTree(StateExchange.Work);
        PrivateFiles.CreateDirectory(stage);
        FlagSet own = flags.Where(flag => shared.Find(flag.Name) is null && flag.Name != FlagNames.SimulatedNodes);
        (former with { Directory = stage }).Keep(FormerMachine.WithName(own, name));
        if (new StateExchange(_life).Run(record => record.Rejoining(token), TimeProvider.System.GetUtcNow())
            is { } replaced)
        {
            await Console.Out.WriteLineAsync(
                $"The former store and keys are in {replaced}: delete that when all is well.");
        }
    }
}
