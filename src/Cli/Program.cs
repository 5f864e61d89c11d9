using System.Diagnostics.CodeAnalysis;
using Keelson.ApiServer;
using Keelson.Cli.Commands;
using Keelson.Machines.Support;
using Keelson.NodeAgent.Network.Cni;
using Keelson.Tools.Serving;
using Keelson.Tools.Stores;

namespace Keelson.Cli;

/// <summary>The entry point; each command has its own file.</summary>
internal static class Program
{
    private const string StoreOnlySwitch = "Keelson.IsStoreOnly";

    /// <summary>
    /// The native compiler keeps the entry point of each assembly that it uses. In <c>keelson-store</c> this is
    /// constant, so that the other commands are left out.
    /// </summary>
    [FeatureSwitchDefinition(StoreOnlySwitch)]
    private static bool IsStoreOnly => AppContext.TryGetSwitch(StoreOnlySwitch, out bool isOn) && isOn;

    public static Task<int> Main(string[] args) => IsStoreOnly ? StoreEntry.RunAloneAsync(args) : RunWholeAsync(args);

    private static async Task<int> RunWholeAsync(string[] args)
    {
        if (CniPlugin.IsCalled(args))
        {
            return CniPlugin.Run(
                Environment.GetEnvironmentVariable, Console.OpenStandardInput(), Console.OpenStandardOutput());
        }

        CommandEntry.PrepareProcess();
        if (!OperatingSystem.IsLinux())
        {
            return await RunOutsideLinuxAsync(args);
        }

        (string program, args) = StoreCommand.SkipEntrypoint(StoreCommand.ReadProgramPath(), args);
        if (!HealthCommand.IsEtcdctl(program) && StoreCommand.FindFlags(program, args) is { } flags)
        {
            await StoreHandover.TryAsync(StoreCommand.IsEtcd(program) ? program : null, flags);
        }

        if (await StoreEntry.TryRunAsync(program, args) is { } exitCode)
        {
            return exitCode;
        }

        if (args is [KeysCommand.Name, ..])
        {
            return await RunKeysAsync(args);
        }

        bool isUpstream = Path.GetFileName(program) == KubeApiServerLine.ProgramName;
        if (isUpstream || args is [ApiServerCommand.Name, ..])
        {
            return await RunApiServerAsync(args, isUpstream);
        }

        return MachineFlags.ReadsFile(args) && Systemd.IsService
            ? await RunServiceAsync(args)
            : await RunAndRestartAsync(args);
    }

    public static RootCommand CreateCommands() => CommandEntry.RootOf(
        SetupCommand.Create().InGroup(HelpGroup.Cluster),
        UpCommand.Create().InGroup(HelpGroup.Cluster),
        StatusCommand.Create().InGroup(HelpGroup.Cluster),
        DashboardCommand.Create().InGroup(HelpGroup.Cluster),
        HistoryCommand.Create().InGroup(HelpGroup.Cluster),
        KubeconfigCommand.Create().InGroup(HelpGroup.Cluster),
        CertificatesCommand.Create().InGroup(HelpGroup.Cluster),
        ConfigCommand.Create().InGroup(HelpGroup.Cluster),
        UpgradeCommand.Create().InGroup(HelpGroup.Cluster),
        RotateCommand.Create().InGroup(HelpGroup.Cluster),
        BackupCommand.Create().InGroup(HelpGroup.Cluster),
        RestoreCommand.Create().InGroup(HelpGroup.Cluster),
        InstallCommand.Create().InGroup(HelpGroup.Cluster),
        UninstallCommand.Create().InGroup(HelpGroup.Cluster),
        EnvtestCommand.Create().InGroup(HelpGroup.Cluster),
        TokenCommand.Create().InGroup(HelpGroup.Machines),
        JoinCommand.Create().InGroup(HelpGroup.Machines),
        LogsCommand.Create().InGroup(HelpGroup.Machines),
        SupportCommand.Create().InGroup(HelpGroup.Machines),
        LeaveCommand.Create().InGroup(HelpGroup.Machines),
        ReconnectCommand.Create().InGroup(HelpGroup.Machines),
        StoreCommand.Create().InGroup(HelpGroup.Store),
        KeysCommand.Create().InGroup(HelpGroup.Store),
        GatewayCommand.Create().InGroup(HelpGroup.Store),
        GrpcProxyCommand.Create().InGroup(HelpGroup.Store),
        ImportCommand.Create().InGroup(HelpGroup.Store),
        MirrorCommand.Create().InGroup(HelpGroup.Store),
        ApiServerCommand.Create().InGroup(HelpGroup.Components),
        ControllersCommand.Create().InGroup(HelpGroup.Components),
        SchedulerCommand.Create().InGroup(HelpGroup.Components),
        NodeCommand.Create().InGroup(HelpGroup.Components),
        ProxyCommand.Create().InGroup(HelpGroup.Components));

    private static async Task<int> RunOutsideLinuxAsync(string[] args)
    {
        if (args is [not (KeysCommand.Name or ['-', ..]), ..])
        {
            await Console.Error.WriteLineAsync(
                $"expected `keelson {KeysCommand.Name}`, found `keelson {args[0]}`: the other commands need Linux");
            return ExitCode.Usage;
        }

        return await RunKeysAsync(args);
    }

    /// <summary>Without the other commands, whose defaults are Linux's.</summary>
    private static Task<int> RunKeysAsync(string[] args)
    {
        RootCommand root = CommandEntry.RootOf(KeysCommand.Create().InGroup(HelpGroup.Store));
        // A key may begin with @, which would name a file of further arguments.
        return CommandEntry.RunAsync(root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null }));
    }

    /// <param name="isUpstream">Whether the program was started by kube-apiserver's name.</param>
    private static async Task<int> RunApiServerAsync(string[] args, bool isUpstream)
    {
        if (isUpstream && Array.Exists(args, static word => word is "--version" or "--version=true"))
        {
            await Console.Out.WriteLineAsync($"Kubernetes {ApiServerNode.Version}");
            return ExitCode.Success;
        }

        try
        {
            ParseResult result = CreateCommands()
                .Parse(isUpstream ? KubeApiServerLine.Translate(args) : KubeApiServerLine.WithoutUnused(args));
            // Without the help page, which would bury the error in the output of a test or a pod.
            return result.Errors.Count == 0
                ? await CommandEntry.RunAsync(result)
                : await LineChecks.ReportWithoutHelpAsync(result);
        }
        catch (FormatException exception)
        {
            await Console.Error.WriteLineAsync(exception.Message);
            return ExitCode.Usage;
        }
    }

    private static async Task<int> RunServiceAsync(string[] args)
    {
        using var errors = LastLine.Capture();
        int code = await RunAndRestartAsync(args);
        if (code != ExitCode.Success && !StopSignals.WasReceived && errors.Text is { } error)
        {
            await LastErrorNotice.TryPostAsync(
                () => MachineFlags.FindDirectory(FlagSet.Parse(args[1..])), error, TimeProvider.System);
        }

        return code;
    }

    private static async Task<int> RunAndRestartAsync(string[] args)
    {
        RootCommand root = CreateCommands();
        int code = await RunAsync(root, args);
        while (StopSignals.TakeRestart() is { } reason)
        {
            await Console.Error.WriteLineAsync($"starting again: {reason}");
            code = await RunAsync(root, new MachineFlags(root).ForRestart(args));
        }

        return code;
    }

    private static async Task<int> RunAsync(Command root, string[] args)
    {
        if (!MachineFlags.ReadsFile(args))
        {
            return await CommandEntry.RunAsync(SubcommandOrder.Parse(root, args));
        }

        try
        {
            FlagSet typed = FlagSet.Parse(args[1..]);
            ParseResult flags = new MachineFlags(root).Merge(args[0], typed);
            var guard = new SettingsGuard(MachineFlags.FindDirectory(typed));
            return await guard.RunAsync(() => CommandEntry.RunAsync(flags));
        }
        catch (Exception exception) when (exception is FormatException or IOException)
        {
            await Console.Error.WriteLineAsync(exception.Message);
            return exception is FormatException ? ExitCode.Usage : ExitCode.Failure;
        }
    }
}
