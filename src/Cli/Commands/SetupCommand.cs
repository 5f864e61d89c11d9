using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Tools.Setup;
using Keelson.Tools.Units;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson setup</c>: from a bare machine to a running master or node. It can always be repeated.</summary>
internal static class SetupCommand
{
    private static readonly Argument<string[]> Args = new("flags")
    {
        Description = "Flags of `keelson up`; or `join`, followed by the arguments of `keelson join`.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> IgnoresFaults =
        Define.Switch("--ignore-checks", "Continue although a check of the machine fails.");

    private static readonly Option<string> Timeout =
        Define.Duration("--timeout", "10m", "How long to wait for the node to be ready.");

    private static readonly Option<string?> Backup = Define.Flag<string?>(
        "--restore", "Backup to restore first, as for `keelson restore`. The machine's former state is set aside.");

    private static readonly Option<bool> IsDrill = Define.Switch(
        SetupRestore.DrillFlag, "With --restore: start a copy of the cluster here, and leave the real one alone.");

    private static readonly Option<bool> Rejoins = Define.Switch(
        SetupRecovery.RejoinFlag, "Set this master's former state aside first, to join a restored cluster.");

    private static readonly Option<bool> Forces = Define.Switch(
        ForcedStart.Flag, "Continue as the only master, after the majority is lost for good.");

    private static readonly Option<bool> Agrees = Define.Switch(
        Confirmation.Flag, "Agree to a restore, a forced start or a new name without being asked.");

    private static readonly MomentFlags Moment = new();

    public static Command Create()
    {
        var command = new Command("setup", "Check this machine, install the service, and start a cluster or join one")
        {
            Args, IgnoresFaults, Timeout, Backup, Moment.At, IsDrill, Rejoins, Forces, Agrees,
        };
        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(() => RunAsync(flags)));
        return command.WithExamples("""
            # Start a cluster on this machine
            keelson setup

            # Join it on the next one; the first prints this command
            keelson setup join 192.168.1.5:6443 --token TOKEN --ca-hash HASH
            """);
    }

    private static async Task RunAsync(ParseResult flags)
    {
        Command root = flags.RootCommandResult.Command;
        string[] typed = flags.GetValue(Args) ?? [];
        (string role, string[] words) = typed is ["join" or "up", ..] ? (typed[0], typed[1..]) : ("up", typed);
        FlagSet given = FlagSet.Parse(words);
        FormerMachine former = SetupLine.FindMachine(given).Former;
        var life = MachineLife.In(former.Directory);
        life.Settle(new MachineCommand.Prepare(), Console.Error.WriteLine);
        if (flags.GetValue(Rejoins)
            && await new SetupRecovery(former, UpFlags.Shared).RunsInClusterOfAsync(given.Find("--token")))
        {
            await Console.Out.WriteLineAsync("This machine already runs in that cluster. `keelson status` checks it.");
            return;
        }

        RequireOneRecovery(flags, role);
        using var interruption = new Interruption { State = "Nothing was changed." };
        var confirmation = new Confirmation(flags.GetValue(Agrees));
        var naming = new MachineNaming(former, confirmation);
        await using FileStream? forcing =
            flags.GetValue(Forces) ? await ForcedStart.RequestAsync(former.Directory, confirmation) : null;
        if (flags.GetValue(Forces) && MachineFile.Find(former.Directory) is { HasJoined: true })
        {
            role = "join";
        }

        await RecoverAsync(flags, (role, given), naming, interruption);
        SetupLine line = await SetupLine.OfAsync(role, given, new MachineFlags(root).ReadFile);
        await line.TellKeptAsync();
        UnitPlan plan = new UnitPlanner(root).Read(role, line.Flags);
        var recovery = new SetupRecovery(line.Former, UpFlags.Shared);
        await recovery.RequireNoRejoinAsync(plan.Machine!);
        life.Settle(role == "up"
            ? new MachineCommand.Up(HasOwnStore: plan.Machine!.Cluster.StoreUrls is null)
            : new MachineCommand.Join(plan.Machine!.Role, NamesMaster: plan.Machine.Join?.Masters is not null));
        naming.RequireTokenForNewName(plan.Machine!);
        await naming.CheckAsync(MachineNaming.Of(plan.Machine!));
        var setup = new MachineSetup(plan, line.Former, UpFlags.Shared) { Interruption = interruption };
        await setup.RunAsync(flags.GetValue(IgnoresFaults), flags.ReadDuration(Timeout));
        if (role == "up")
        {
            interruption.State = SetupRestore.Continuation;
            await ToolRunner.OnClusterAsync(() => recovery.FinishAsync(flags.ReadDuration(Timeout)));
        }
    }

    private static void RequireOneRecovery(ParseResult flags, string role)
    {
        (string? backup, bool rejoins) = (flags.GetValue(Backup), flags.GetValue(Rejoins));
        bool needsBackup = flags.GetValue(Moment.At) is not null || flags.GetValue(IsDrill);
        if ((backup is null && needsBackup) || (role == "up" ? rejoins : backup is not null))
        {
            throw new FormatException(
                $"{Backup.Name} with its {Moment.At.Name} and {IsDrill.Name} is for the first master, and "
                + $"{Rejoins.Name} for those that join");
        }

        if (flags.GetValue(Forces) && (backup is not null || rejoins))
        {
            throw new FormatException(
                $"{Forces.Name} keeps this master's state, and {Backup.Name} and {Rejoins.Name} replace it: give one");
        }
    }

    private static async Task RecoverAsync(
        ParseResult flags, (string Role, FlagSet Typed) line, MachineNaming naming, Interruption interruption)
    {
        string? backup = flags.GetValue(Backup);
        if (backup is null && !flags.GetValue(Rejoins))
        {
            return;
        }

        (FormerMachine former, FlagSet typed) = SetupLine.FindMachine(line.Typed);
        FlagSet kept = MachineRestore.FindOwnFlags(former).Flags;
        typed = [.. typed, .. kept.Named(ConfigFile.Flag).Without(typed)];
        // A mistyped line is refused before anything is set aside.
        UnitPlan plan = new UnitPlanner(flags.RootCommandResult.Command).Read(line.Role, typed);
        await naming.CheckAsync(plan.Machine!.Name);
        if (backup is null)
        {
            interruption.State = "This machine may be stopped, with its former state set aside. Its pods keep running. "
                + "Repeat this command to continue.";
            await new SetupRecovery(former, UpFlags.Shared).SetAsideAsync(plan.Machine);
            return;
        }

        string? Find(Option option) =>
            ConfigFile.Find(typed, option.Name, option.FindPathKind()) ?? kept.Find(option.Name);
        var restore = new SetupRestore(former, UpFlags.Shared, new Confirmation(flags.GetValue(Agrees)))
        {
            IsDrill = flags.GetValue(IsDrill),
            IsGiven = name => typed.Has(name) || ConfigFile.Find(typed, name, path: null) is not null,
        };
        interruption.State = null;
        await StopSignals.CatchDuringAsync(async stop =>
        {
            await Moment.Read(flags, backup, Find).OpenAsync(source => restore.RunAsync(source, stop), stop);
            if (stop.IsCancellationRequested)
            {
                throw new IOException($"interrupted. {SetupRestore.Continuation}");
            }
        });
        interruption.State = SetupRestore.Continuation;
    }
}
