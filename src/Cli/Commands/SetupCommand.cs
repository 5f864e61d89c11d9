using Keelson.Tools.Setup;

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

    public static Command Create()
    {
        var command = new Command("setup", "Check this machine, install the service, and start a cluster or join one")
        {
            Args, IgnoresFaults, Timeout,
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
        SetupLine line = await SetupLine.OfAsync(role, FlagSet.Parse(words), new MachineFlags(root).ReadFile);
        await line.TellKeptAsync();
        var setup = new MachineSetup(new UnitPlanner(root).Read(role, line.Flags), line.Former, UpFlags.Shared);
        return await setup.RunAsync(flags.GetValue(IgnoresFaults), flags.ReadDuration(Timeout));
    }
}
