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
        Define.Switch("--ignore-checks", "Go on although a check of the machine fails.");

    private static readonly Option<string> Timeout =
        Define.Duration("--timeout", "10m", "How long to wait for the node to be ready.");

    private static readonly Option<string?> Backup = Define.Flag<string?>(
        "--restore", "Backup to restore first, as for `keelson restore`. The machine's former state is set aside.");

    private static readonly Option<bool> Rejoins = Define.Switch(
        SetupRecovery.RejoinFlag, "Set this master's former state aside first, to join a restored cluster.");

    private static readonly MomentFlags Moment = new();

    public static Command Create()
    {
        var command = new Command("setup", "Check this machine, install the service, and start a cluster or join one")
        {
            Args, IgnoresFaults, Timeout, Backup, Moment.At, Rejoins,
        };
        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(() => RunAsync(flags)));
        return command.WithExamples("""
            # Start a cluster on this machine
            keelson setup

            # Join it on the next one; the first prints this command
            keelson setup join 192.168.1.5:6443 --token TOKEN --ca-hash HASH
            """);
    }

    private static async Task<int> RunAsync(ParseResult flags)
    {
        Command root = flags.RootCommandResult.Command;
        string[] typed = flags.GetValue(Args) ?? [];
        (string role, string[] words) = typed is ["join" or "up", ..] ? (typed[0], typed[1..]) : ("up", typed);
        FlagSet given = FlagSet.Parse(words);
        if (flags.GetValue(Rejoins) && await new SetupRecovery(SetupLine.FindMachine(given).Former, UpFlags.Shared)
            .RunsInClusterOfAsync(given.Find("--token")))
        {
            await Console.Out.WriteLineAsync("This machine already runs in that cluster. `keelson status` checks it.");
            return ExitCode.Success;
        }

        await RecoverAsync(flags, role, given);
        SetupLine line = await SetupLine.OfAsync(role, given, new MachineFlags(root).ReadFile);
        await line.TellKeptAsync();
        var setup = new MachineSetup(new UnitPlanner(root).Read(role, line.Flags), line.Former, UpFlags.Shared);
        int code = await setup.RunAsync(flags.GetValue(IgnoresFaults), flags.ReadDuration(Timeout));
        if (code != ExitCode.Success || role != "up")
        {
            return code;
        }

        return await ToolRunner.RunOnClusterAsync(new SetupRecovery(line.Former, UpFlags.Shared).FinishAsync);
    }

    private static async Task RecoverAsync(ParseResult flags, string role, FlagSet typed)
    {
        (string? backup, bool rejoins) = (flags.GetValue(Backup), flags.GetValue(Rejoins));
        if ((backup is null && flags.GetValue(Moment.At) is not null) || (role == "up" ? rejoins : backup is not null))
        {
            throw new FormatException(
                $"{Backup.Name} and its {Moment.At.Name} are for the first master, {Rejoins.Name} for those that join");
        }

        if (backup is null && !rejoins)
        {
            return;
        }

        (FormerMachine former, typed) = SetupLine.FindMachine(typed);
        FlagSet kept = MachineRestore.FindOwnFlags(former).Flags;
        typed = [.. typed, .. kept.Named(ConfigFile.Flag).Without(typed)];
        // A mistyped line is refused before anything is set aside.
        UnitPlan plan = new UnitPlanner(flags.RootCommandResult.Command).Read(role, typed);
        var recovery = new SetupRecovery(former, UpFlags.Shared);
        if (backup is null)
        {
            await recovery.SetAsideAsync(plan.Machine!);
            return;
        }

        string? Find(Option option) =>
            ConfigFile.Find(typed, option.Name, option.FindPathKind()) ?? kept.Find(option.Name);
        await StopSignals.CatchDuringAsync(
            stop => Moment.Read(flags, backup, Find).OpenAsync(source => recovery.RestoreAsync(source, stop), stop));
    }
}
