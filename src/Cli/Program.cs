using System.CommandLine;
using Keelson.Cli.Commands;
using Keelson.Cli.Flags;
using Keelson.NodeAgent.Network.Cni;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli;

/// <summary>The entry point; each command has its own file.</summary>
internal static class Program
{
    /// <summary>
    /// By default System.CommandLine ends the process two seconds after a signal. Commands need longer to stop in
    /// order.
    /// </summary>
    private static readonly InvocationConfiguration Running = new() { ProcessTerminationTimeout = null };

    public static async Task<int> Main(string[] args)
    {
        if (CniPlugin.IsCalled(args))
        {
            return CniPlugin.Run(
                Environment.GetEnvironmentVariable, Console.OpenStandardInput(), Console.OpenStandardOutput());
        }

        // A failure to write progress or errors to stderr must not end the command.
        Console.SetError(
            new StreamWriter(LogTargets.Open(["stderr"], null, TimeProvider.System)) { AutoFlush = true });
        // etcd's flags follow the syntax of Go's flag package, so the store's own parser reads them.
        string program = StoreCommand.ReadProgramPath();
        if (StoreCommand.FindFlags(program, args) is { } flags)
        {
            int exitCode = await StoreCommand.RunAsync(flags);
            if (exitCode == ExitCode.Success && StoreCommand.IsEtcd(program))
            {
                StopSignals.Reraise();
            }

            return exitCode;
        }

        int code = await RunAsync(args);
        while (StopSignals.TakeRestart() is { } reason)
        {
            await Console.Error.WriteLineAsync($"starting again: {reason}");
            code = await RunAsync(MasterFlags.WithoutOneTimeFlags(args));
        }

        return code;
    }

    public static RootCommand CreateCommands() =>
        new("Keelson: a key-value store with etcd's API, and a Kubernetes cluster over it.")
        {
            UpCommand.Create(),
            TokenCommand.Create(),
            JoinCommand.Create(RunAsync),
            LeaveCommand.Create(),
            ReconnectCommand.Create(),
            StatusCommand.Create(),
            BackupCommand.Create(),
            RestoreCommand.Create(),
            InstallCommand.Create(RunAsync),
            StoreCommand.Create(),
            GatewayCommand.Create(),
            GrpcProxyCommand.Create(),
            ImportCommand.Create(),
            MirrorCommand.Create(),
            ApiServerCommand.Create(),
            ControllersCommand.Create(),
            SchedulerCommand.Create(),
            NodeCommand.Create(),
            ProxyCommand.Create(),
        };

    private static async Task<int> RunAsync(string[] args)
    {
        ParseResult result = CreateCommands().Parse(args);
        // System.CommandLine returns 1 for every error; here invalid arguments return 2.
        return await (result.Errors.Count > 0 ? ReportUsageAsync(result) : RunAsync(result));
    }

    private static async Task<int> RunAsync(ParseResult result)
    {
        // Otherwise it is --help or --version.
        bool runsCommand = result.Action == result.CommandResult.Command.Action;
        if (runsCommand && PathChecks.FindEmpty(result) is { } empty)
        {
            await Console.Error.WriteLineAsync(empty);
            return ExitCode.Usage;
        }

        if (runsCommand && PathChecks.FindUnusable(result) is { } unusable)
        {
            await Console.Error.WriteLineAsync($"did not start: {unusable}");
            return ExitCode.Failure;
        }

        return await result.InvokeAsync(Running);
    }

    private static async Task<int> ReportUsageAsync(ParseResult result)
    {
        await result.InvokeAsync();
        return ExitCode.Usage;
    }
}
