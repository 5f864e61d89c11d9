using Keelson.Hosting.Nodes;
using Keelson.Machines.Membership;
using Keelson.Tools.Units;

namespace Keelson.Cli.Commands;

/// <summary>
/// Checks a command line as its command would, and turns it into a unit's command line. Nothing is started.
/// </summary>
/// <param name="root">All commands.</param>
internal sealed class UnitPlanner(Command root)
{
    private readonly MachineFlags _machine = new(root);

    public static IReadOnlyList<string> Roles { get; } =
        ["up", "join", "store", "apiserver", "controllers", "scheduler", "node", "proxy"];

    /// <summary>The configuration file's flags are checked and planned for, but stay in the file.</summary>
    /// <exception cref="FormatException">The line is invalid.</exception>
    public UnitPlan Read(string role, FlagSet typed)
    {
        if (role == "store")
        {
            return StoreUnit.Plan(typed.ToWords());
        }

        // The secrets of the first start are used up by the installation, and do not get into the unit.
        if (Array.Find(_machine.All, each => each.IsSecret() && !each.IsFirstStartOnly() && typed.Has(each.Name))
            is { } secret)
        {
            throw new FormatException(
                $"every user can read a unit: put {secret.Name[2..]} into {ConfigFile.DefaultPath} instead");
        }

        return role == "join"
            ? ReadJoin(typed.WithAbsolutePaths(_machine.All))
            : ReadOther(role, typed.WithAbsolutePaths(_machine.OptionsOf(role)));
    }

    private static string? FindRuntime(ParseResult line) => Find(line, FlagNames.Runtime) is { } runtime
        && runtime.GetValueOrDefault<string>() is { Length: > 0 } socket
        ? ContainerRuntimes.PathOf(socket)
        : null;

    /// <summary>Null if the command has no such option, or it has no value.</summary>
    private static OptionResult? Find(ParseResult line, string name) =>
        line.CommandResult.Command.Options.FindNamed(name) is { } option ? line.GetResult(option) : null;

    private static void RequireValid(ParseResult line)
    {
        if (line.Errors.Count > 0)
        {
            throw new FormatException(string.Join('\n', line.Errors.Select(static error => error.Message))
                + $"\n`keelson {line.CommandResult.Command.Name} --help` lists the flags");
        }

        if (LineChecks.FindEmptyPath(line) is { } empty)
        {
            throw new FormatException(empty);
        }
    }

    private static void RequireValidAtEveryStart(ParseResult line)
    {
        RequireValid(line);
        CommandResult given = line.CommandResult;
        if (given.FindGiven([.. given.Command.Options.Where(FlagTraits.IsFirstStartOnly)]) is { } once)
        {
            throw UnitPlan.RefuseOneTime(once.Name);
        }
    }

    private UnitPlan ReadOther(string role, FlagSet flags)
    {
        ParseResult line = role == "up" ? _machine.Merge(role, flags) : _machine.Parse(role, flags);
        RequireValidAtEveryStart(line);
        if (role is not ("up" or "apiserver") && Find(line, "--kubeconfig") is not { Implicit: false })
        {
            throw new FormatException(
                "a service has neither KUBECONFIG nor your ~/.kube/config: add --kubeconfig FILE");
        }

        OptionResult? data = Find(line, FlagNames.DataDirectory) ?? Find(line, "--root-dir");
        string? directory = data is null ? null : Path.GetFullPath(data.GetValueOrDefault<string>());
        if (data is { Implicit: true })
        {
            flags = [.. flags, new(data.Option.Name, directory!)];
        }

        string? runtime = FindRuntime(line);
        if (role == "up" && runtime is not null && Find(line, FlagNames.KeepPods) is not { Implicit: false })
        {
            flags = [.. flags, new(Words: [FlagNames.KeepPods])];
        }

        return new UnitPlan(role, flags)
        {
            Directory = directory,
            Runtime = runtime,
            Machine = role == "up" ? UpFlags.ReadSettings(line) : null,
            FindUnusablePath = () => LineChecks.FindUnusablePath(line),
        };
    }

    /// <summary>The unit gets only the flags for running: the master, the token and the key are for joining.</summary>
    private UnitPlan ReadJoin(FlagSet typed)
    {
        ParseResult line = _machine.Merge("join", typed);
        RequireValid(line);
        MachineSettings settings = _machine.ReadJoin(line);
        FlagSet own = settings.Own.Where(static flag => !flag.IsArgument);
        // At boot the socket may come later than this service, and a master would then run without being a node.
        if (settings is { Runtime: null, IsArbiter: false }
            && ContainerRuntimes.DefaultSockets.FirstOrDefault(Path.Exists) is { } socket)
        {
            own = [new(FlagNames.Runtime, socket), .. own];
        }

        if (settings is { IsMaster: true, Join: { } join })
        {
            // Otherwise a running master would be stopped for a service that cannot start.
            InheritedFlags.RequireOptional(UpFlags.Shared, join.Dropped);
        }

        ParseResult running = _machine.Parse(MachineFlags.CommandOf(settings.Role), own);
        RequireValidAtEveryStart(running);
        FlagSet config = typed.Find(ConfigFile.Flag) is { } file ? [new(Words: [ConfigFile.Flag, file])] : [];
        FlagSet lasting = [.. config, .. line.ReadGiven().Named(InheritedFlags.Without), .. own];
        FlagSet ofFile = _machine.ReadFile("join", typed);
        return new UnitPlan("join", [new(FlagNames.DataDirectory, settings.DataDirectory), .. lasting.Without(ofFile)])
        {
            Directory = settings.DataDirectory,
            Runtime = FindRuntime(running),
            Machine = settings,
            RenewsJoin = settings.Join is { Token: not null } || typed.Any(static flag => flag.IsArgument),
            FindUnusablePath = () => LineChecks.FindUnusablePath(line) ?? LineChecks.FindUnusablePath(running),
        };
    }
}
