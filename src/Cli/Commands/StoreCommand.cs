using System.Collections;
using Keelson.Base.Identity;
using Keelson.EtcdServer.Flags;
using Keelson.Hosting.Text;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Keelson.Tools.Backups;
using Keelson.Tools.Serving;
using Keelson.Tools.Stores;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson store</c>: runs the store as a server, with etcd's flags, environment variables and configuration file.
/// </summary>
internal static class StoreCommand
{
    public const string Name = "store";

    /// <summary>
    /// etcd's flags, if the remaining arguments are etcd flags; null if they belong to a command. Started under etcd's
    /// name, the program acts as etcd, so that manifests and scripts that start one need no change.
    /// </summary>
    /// <param name="program">The path by which it was started.</param>
    /// <param name="arguments">The arguments after it.</param>
    public static string[]? FindFlags(string program, string[] arguments) =>
        arguments is [GatewayCommand.Name or GrpcProxyCommand.Name, ..] ? null
        : IsEtcd(program) ? arguments
        : TakesAll(arguments) ? arguments[1..]
        : null;

    /// <summary>
    /// etcd's image has no entrypoint, so commands for it begin with a program. In ours, that becomes an argument.
    /// </summary>
    public static (string Program, string[] Arguments) SkipEntrypoint(string program, string[] arguments) =>
        arguments is [var first, .. var rest] && !first.StartsWith('-') && !IsEtcd(program)
        && (IsEtcd(first) || HealthCommand.IsEtcdctl(first) || Path.GetFileName(first) == "keelson")
            ? (first, rest)
            : (program, arguments);

    /// <summary>The path by which the program was started. The .NET runtime reports its assembly instead.</summary>
    public static string ReadProgramPath() => Environment.GetCommandLineArgs()[0] is var path
        && path.EndsWith(".dll", StringComparison.Ordinal)
            ? File.ReadAllText("/proc/self/cmdline").Split('\0')[0]
            : path;

    /// <summary>Whether the program was started by etcd's name.</summary>
    public static bool IsEtcd(string program) => Path.GetFileName(program) == "etcd";

    private static bool TakesAll(string[] arguments) =>
        arguments.Length > 0
        && arguments[0] == Name
        && (arguments.Length == 1 || arguments[1].StartsWith('-') || !Create().Subcommands.Any(
            command => command.Name == arguments[1]));

    /// <summary>The tools for a store's data. The server itself does not go through this parser.</summary>
    public static Command Create()
    {
        var revision = Define.Flag<long>("--rev", "Last revision to hash; 0 for the latest.")
            .Between(0, long.MaxValue, "a revision");
        Command hash = OnDirectory(
            new("hashkv", "Print the hash of a stopped store's key history") { revision },
            (directory, flags) => StoppedStore.HashAsync(directory, new Revision(flags.GetValue(revision))));
        Command verify = OnDirectory(
            new("verify", "Check a stopped store for corruption, without changing it"),
            static (directory, _) => StoppedStore.VerifyAsync(directory));
        Command inspect = OnDirectory(
            new("inspect", "Show the files, sizes and revisions of a stopped store"),
            static (directory, _) => StoppedStore.InspectAsync(directory));
        Command acknowledge = OnDirectory(
            new("acknowledge-loss", "Clear the alert about lost writes, and keep their folder"),
            static (directory, _) => MemberNotes.AcknowledgeLossAsync(directory),
            "Data directory of the member, which may be running.");
        Option<string> peer = Define.Flag<string>(
                "--peer-url", "Peer URL of a member of the cluster to join, if that is not this member's own cluster.")
            .Accepting(static url => EndpointUrl.Parse(url, out _) is not null, "a URL such as http://10.0.0.1:2380");
        Command rejoin = OnDirectory(
            new("rejoin", "Have a stopped member keep its data aside and join anew") { peer },
            (directory, flags) => MemberNotes.RejoinAsync(directory, flags.GetValue(peer)));
        var snapshot = new Command("snapshot", "Manage snapshots in etcd's format")
        {
            SnapshotSaveCommand.Create(), SnapshotStatusCommand.Create(), SnapshotRestoreCommand.Create(),
        };
        return new(Name, "Run the etcd-compatible store, or manage its data")
        {
            HealthCommand.Create(), snapshot.TakingLastValues(), hash, verify, inspect, acknowledge, rejoin,
        };
    }

    public static async Task<int> RunAsync(string[] arguments)
    {
        switch (OptionsReader.Read(arguments, ReadEnvironment(), TextFile.Read))
        {
            case OptionsReading.ShowHelp:
                await Console.Out.WriteAsync(HelpPage.Fit(HelpText.Full()));
                return ExitCode.Success;
            case OptionsReading.ShowVersion:
                await Console.Out.WriteLineAsync(ServedVersion.Text);
                return ExitCode.Success;
            case OptionsReading.Refuse refuse:
                await ReportAsync(refuse);
                return ExitCode.Usage;
            case OptionsReading.Serve serve:
                RuntimeMemory.LimitHeap();
                return await ToolRunner.RunAsync(() => StoreRunner.RunAsync(StoreBackup.AddTo(serve)));
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    private static Command OnDirectory(
        Command command, Func<string, ParseResult, Task<int>> run, string help = "Data directory of a stopped store.")
    {
        var directory = new Argument<string>("data-dir") { Description = help };
        command.Add(directory);
        command.SetAction((flags, _) => ToolRunner.RunAsync(() => run(flags.GetRequiredValue(directory), flags)));
        return command;
    }

    private static async Task ReportAsync(OptionsReading.Refuse refuse)
    {
        foreach (string error in refuse.Faults)
        {
            await Console.Error.WriteLineAsync(error);
        }

        if (refuse.ShowUsage)
        {
            await Console.Error.WriteAsync(HelpText.Usage);
        }
    }

    private static Dictionary<string, string> ReadEnvironment() => Environment.GetEnvironmentVariables()
        .Cast<DictionaryEntry>().ToDictionary(static entry => (string)entry.Key, static entry => $"{entry.Value}");
}
