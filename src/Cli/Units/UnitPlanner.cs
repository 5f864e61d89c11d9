using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.CompilerServices;
using Keelson.Cli.Flags;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Membership;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Text;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Units;

/// <summary>
/// Checks a command line as its command would, and turns it into a unit's command line. Nothing is started.
/// </summary>
/// <param name="root">All commands.</param>
internal sealed class UnitPlanner(Command root)
{
    private const string RuntimeFlag = "--container-runtime-endpoint";
    private const string OnlyOnce =
        "--force-new-cluster is for one start: run that by hand, and install the line without it";

    public static IReadOnlyList<string> Roles { get; } =
        ["up", "join", "store", "apiserver", "controllers", "scheduler", "node", "proxy"];

    /// <summary>A path that does not currently lead to what its option needs; null if there is none.</summary>
    public string? Unusable { get; private set; }

    /// <exception cref="FormatException">The line is invalid.</exception>
    public UnitPlan Read(string role, IReadOnlyList<string> given)
    {
        string[] flags = AbsolutePaths.Of(given, Environment.CurrentDirectory);
        if (flags.Any(static word => FlagLine.NameOf(word) == RegistryFlags.Login))
        {
            throw new FormatException(
                $"every user can read a unit: put {RegistryFlags.Login[2..]} into {ConfigFile.DefaultPath} instead");
        }

        UnitPlan plan = role switch
        {
            "store" => ReadStore(flags),
            "join" => ReadJoin(flags),
            _ => ReadOther(role, flags),
        };
        string program = Environment.ProcessPath!;
        return plan with
        {
            Program =
                Path.GetFileName(program) == "dotnet" ? [program, Environment.GetCommandLineArgs()[0]] : [program],
            // The launcher that `dotnet tool install` creates needs DOTNET_ROOT to find .NET.
            Variables = RuntimeFeature.IsDynamicCodeSupported
                && Environment.GetEnvironmentVariable("DOTNET_ROOT") is { Length: > 0 } dotnet
                ? [$"DOTNET_ROOT={dotnet}"]
                : [],
        };
    }

    private static UnitPlan ReadStore(string[] flags)
    {
        bool Has(string name) => flags.Any(word => FlagLine.NameOf(word).TrimStart('-') == name);

        // A service does not have this shell's variables.
        StoreServerOptions options = OptionsReader.Read(flags, new Dictionary<string, string>(), TextFile.Read) switch
        {
            OptionsReading.Serve { Options.ForceNewCluster: true } => throw new FormatException(OnlyOnce),
            OptionsReading.Serve serve => serve.Options,
            OptionsReading.Refuse refuse => throw new FormatException(string.Join('\n', refuse.Faults)),
            _ => throw new FormatException("this line starts no server: leave out --help and --version"),
        };
        string directory = Path.GetFullPath(options.EffectiveDataDirectory);
        return new UnitPlan(
            "store", Has("data-dir") || Has("config-file") ? flags : [.. flags, $"--data-dir={directory}"])
        {
            Directory = directory,
            WorkingDirectory = Has("config-file") || Has("auth-token") ? Environment.CurrentDirectory : null,
        };
    }

    private static string? FindRuntime(ParseResult line) => Find(line, RuntimeFlag) is { } runtime
        && runtime.GetValueOrDefault<string>() is { Length: > 0 } socket
        ? ContainerRuntimes.PathOf(socket)
        : null;

    /// <summary>Null if the command has no such option, or it has no value.</summary>
    private static OptionResult? Find(ParseResult line, string name) =>
        line.CommandResult.Command.Options.FirstOrDefault(option => option.Name == name) is { } option
            ? line.GetResult(option)
            : null;

    private UnitPlan ReadOther(string role, string[] flags)
    {
        ParseResult line = Parse(Configure([role, .. flags]));
        if (role is not ("up" or "apiserver") && Find(line, "--kubeconfig") is not { Implicit: false })
        {
            throw new FormatException(
                "a service has neither KUBECONFIG nor your ~/.kube/config: add --kubeconfig FILE");
        }

        OptionResult? data = Find(line, "--data-dir") ?? Find(line, "--root-dir");
        string? directory = data is null ? null : Path.GetFullPath(data.GetValueOrDefault<string>());
        string? runtime = FindRuntime(line);
        string?[] added =
        [
            data is { Implicit: true } ? $"{data.Option.Name}={directory}" : null,
            role == "up" && runtime is not null && Find(line, "--keep-pods") is not { Implicit: false }
                ? "--keep-pods"
                : null,
        ];
        return new UnitPlan(role, [.. flags, .. added.OfType<string>()]) { Directory = directory, Runtime = runtime };
    }

    /// <summary>The unit gets only the flags for running: the master, the token and the key are for joining.</summary>
    private UnitPlan ReadJoin(string[] flags)
    {
        ParseResult typed = Parse(["join", .. flags]);
        ParseResult join = Parse(Configure(["join", .. flags]));
        string directory = Path.GetFullPath(join.GetRequiredValue<string>("--data-dir"));
        string[] running = ConfigFile.RunningFlagsOf(join);
        // At boot the socket may come later than this service, and a master would then run without being a node.
        string[] runtime = FlagLine.Find(running, RuntimeFlag) is not null ? []
            : [.. ContainerRuntimes.DefaultSockets.Where(Path.Exists).Take(1).Select(path => $"{RuntimeFlag}={path}")];
        bool isMaster = join.GetValue<bool>("--master") || MachineFile.Find(directory)?.IsMaster == true;
        IEnumerable<string> dropped = (typed.GetValue<string[]>(InheritedFlags.Without) ?? [])
            .Select(static names => $"{InheritedFlags.Without}={names}");
        string[] config = FlagLine.Find(flags, ConfigFile.Flag) is { } file ? [ConfigFile.Flag, file] : [];
        string[] own = ConfigFile.RunningFlagsOf(typed);
        return new("join", [$"--data-dir={directory}", .. config, .. dropped, .. runtime, .. own])
        {
            Directory = directory,
            Runtime = FindRuntime(Parse([isMaster ? "up" : "node", .. runtime, .. running])),
        };
    }

    /// <summary>The file's flags are checked and planned for, but the unit leaves them in the file.</summary>
    private string[] Configure(string[] words) => ConfigFile.Expand(words, () => root);

    private ParseResult Parse(string[] words)
    {
        ParseResult line = root.Parse(words);
        string? failure = line.Errors.Count > 0
            ? string.Join('\n', line.Errors.Select(static error => error.Message))
                + $"\n`keelson {words[0]} --help` lists the flags"
            : Find(line, "--force-new-cluster") is { Implicit: false }
                ? OnlyOnce
            : PathChecks.FindEmpty(line);
        if (failure is not null)
        {
            throw new FormatException(failure);
        }

        Unusable ??= PathChecks.FindUnusable(line);
        return line;
    }
}
