using System.Collections;
using System.CommandLine;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Hosting.Text;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson store</c>: runs the store as a server, with etcd's flags, environment variables and configuration file.
/// </summary>
internal static class StoreCommand
{
    private const string Name = "store";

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

    /// <summary>For the list of commands in the help text.</summary>
    public static Command Create() =>
        new(Name, "Run the etcd-compatible store, or manage its data")
        {
            SnapshotCommand.Create(),
            HashKVCommand.Create(),
            VerifyCommand.Create(),
            InspectCommand.Create(),
        };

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
                return await ToolRunner.RunAsync(() => StoreRunner.RunAsync(serve));
            default:
                throw new System.Diagnostics.UnreachableException();
        }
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

    private static Dictionary<string, string> ReadEnvironment()
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (DictionaryEntry entry in Environment.GetEnvironmentVariables())
        {
            environment[(string)entry.Key] = (string?)entry.Value ?? "";
        }

        return environment;
    }
}
