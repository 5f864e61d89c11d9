using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Membership;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Membership;
using Keelson.Tools.Machines;
using Keelson.Tools.Processes;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>
/// Brings the other masters into a cluster that <see cref="SetupRestore"/> has restored: on the restored master it has
/// them rejoin, and on each of them it sets the former state aside. A setup that is cut short can be repeated.
/// </summary>
internal sealed class SetupRecovery(FormerMachine former, SharedFlags shared)
{
    public const string RejoinFlag = "--rejoin";

    private const int TokensMax = 100;

    private readonly string _directory = former.Directory;

    /// <summary>Ends a restore, also in the setup after one that was cut short.</summary>
    /// <param name="timeout">How long each old master may take to rejoin.</param>
    public async Task FinishAsync(TimeSpan timeout)
    {
        if (HintFile.Restored.IsIn(_directory))
        {
            await GatherOthersAsync(timeout);
            File.Delete(HintFile.Restored.PathIn(_directory));
        }
    }

    private async Task GatherOthersAsync(TimeSpan timeout)
    {
        if (HintFile.ContinuousBackup.Read(_directory).Contains(Path.Combine(_directory, "backups")))
        {
            await Console.Out.WriteLineAsync(
                "\nThe continuous backup goes into this master's own data directory. To outlive the machines, give "
                + "each master --backup-dir or --continuous-backup s3; a backup does not carry those flags.");
        }

        if (MachineFile.Find(_directory) is null or { LacksAddress: true })
        {
            return;
        }

        LocalMaster master = LocalMaster.Open(_directory, TimeProvider.System) with { NamesOwnAddress = true };
        string join = await master.CreateJoinCommandAsync(shared, MachineRole.Master, ClusterAccess.MasterTtl);
        // The line must not set the restored state aside if it is pasted here.
        Remember(FlagSet.Parse(join.Split(' ')).Find("--token")!);
        await new RestoreFollowers(master, shared, timeout).RunAsync(join);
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
            await former.WhileStoppedAsync(SetStateAsideAsync);
        }

        PrivateFiles.CreateDirectory(_directory);
        Remember(token);
    }

    private static string IdOf(string token) => token.Split('.')[0];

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
        string stage = ReplacedState.StageIn(_directory);
        ReplacedState.RemoveWork(_directory);
        PrivateFiles.CreateDirectory(stage);
        FlagSet own = flags.Where(flag => shared.Find(flag.Name) is null && flag.Name != FlagNames.SimulatedNodes);
        (former with { Directory = stage }).Keep(FormerMachine.WithName(own, name));
        HintFile.Rejoining.Write(stage, []);
        replaced.Exchange();
        if (Directory.Exists(Path.Combine(replaced.Folder, "pki")))
        {
            await Console.Out.WriteLineAsync(
                $"The former store and keys are in {replaced.Folder}: delete that when all is well.");
        }

        return ExitCode.Success;
    }
}
