using System.CommandLine;
using Keelson.Base;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Cli.Units;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Installation;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Membership;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Status;
using Keelson.Hosting.Text;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson setup</c>: from a bare machine to a running master or node. It can always be repeated.</summary>
internal static class SetupCommand
{
    /// <summary>The first encryption of Secrets takes seconds, unless it waits for another master.</summary>
    private static readonly TimeSpan RotationTimeout = TimeSpan.FromMinutes(1);

    private static readonly Argument<string[]> Args = new("flags")
    {
        Description = "Flags of `keelson up`; or `join`, followed by the arguments of `keelson join`.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> IgnoresFaults = new("--ignore-checks")
    {
        Description = "Go on although a check of the machine fails.",
        Arity = ArgumentArity.Zero,
    };

    private static readonly Option<string> Timeout =
        Define.Duration("--timeout", "10m", "How long to wait for the node to be ready.");

    /// <param name="run">Runs another command line of this program, and returns its exit code.</param>
    public static Command Create(Func<string[], Task<int>> run)
    {
        var command = new Command("setup", "Check this machine, install the service, and start a cluster or join one")
        {
            Args, IgnoresFaults, Timeout,
        };
        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(() => RunAsync(flags, run)));
        return command.WithExamples("""
            # Start a cluster on this machine
            keelson setup

            # Join it on the next one; the first prints this command
            keelson setup join 192.168.1.5:6443 --token TOKEN --ca-hash HASH
            """);
    }

    private static async Task<int> RunAsync(ParseResult flags, Func<string[], Task<int>> run)
    {
        Command root = flags.RootCommandResult.Command;
        SetupLine line = await SetupLine.OfAsync(flags.GetValue(Args) ?? [], root);
        await TellKeptAsync(line);
        UnitInstaller.RequireRole(new UnitPlanner(root).Read(line.Role, line.Words), "setup");
        UninstallCommand.RequireSystemd();
        await CheckAsync(line, root, flags.GetValue(IgnoresFaults));
        var folder = new UnitFolder(UnitFolder.Default);
        folder.RequireWritable(line.Role);
        await RequireReplaceableAsync(line, folder);
        Uninstallation.Cancel();
        if (Directory.Exists(line.Directory))
        {
            line.Former.Record();
        }

        if (line.RunsContainerd)
        {
            await Console.Out.WriteLineAsync($"starting {OwnContainerd.Unit}");
            await ContainerdUnit.StartAsync(new OwnContainerd(line.Directory), folder);
        }

        int code = await InstallAsync(line, new UnitPlanner(root), new UnitInstaller(folder, run));
        if (code == ExitCode.Success)
        {
            InstalledUnit installed = InstalledUnit.Find(folder)!;
            (line.Former with { Unit = installed }).Keep(installed.Flags);
            HintFile.SetUp.Write(line.Directory, []);
            DataDirectories.Forget(line.Former.Directory);
            await Console.Out.WriteLineAsync($"starting {ServiceStart.Unit}");
            await new ServiceStart(line.Directory, ProcessHost.Console)
                .RunAsync(line.NodeName, flags.ReadDuration(Timeout));
            await WaitForEncryptionAsync(line);
            return await ToolRunner.RunOnClusterAsync(() => DescribeAsync(line));
        }

        return code;
    }

    private static async Task CheckAsync(SetupLine line, Command root, bool ignoresFaults)
    {
        IReadOnlyList<Finding> findings = await new Preflight(TimeProvider.System).RunAsync(
            await line.FindNeedsAsync(root) with
            {
                RunsContainerd = line.RunsContainerd,
                IsRunning = await IsRunningAsync(),
            });
        await Console.Out.WriteLineAsync($"{string.Join('\n', findings)}\n");
        if (!ignoresFaults && findings.Any(static finding => finding.Severity == FindingSeverity.Fault))
        {
            throw new IOException($"nothing was installed. Fix the faults above, or add {IgnoresFaults.Name}");
        }
    }

    /// <exception cref="IOException">
    /// The new service would run pods twice, or would not be the one that runs.
    /// </exception>
    private static async Task RequireReplaceableAsync(SetupLine line, UnitFolder folder)
    {
        if (InstalledUnit.FindOverride(folder) is { } file)
        {
            throw new IOException(
                $"{file} replaces the service's command, so a new one would have no effect: move its flags into "
                + $"{ConfigFile.DefaultPath}, and remove its ExecStart lines");
        }

        var own = new OwnContainerd(line.Directory);
        if (line.RunsContainerd && !own.IsConfigured && (Path.Exists(own.ConfigFile) || Path.Exists(own.RootFolder)))
        {
            throw new IOException($"{own.Folder} belongs to another containerd: name another --data-dir");
        }

        await new FormerRuntime(line.Directory, TimeProvider.System) { OfUnit = line.Former.FindRuntime() }
            .RequireNoOtherAsync(line.Runtime);
    }

    /// <summary>The file is written first, so that a flag which a check refuses can be deleted from it.</summary>
    private static async Task TellKeptAsync(SetupLine line)
    {
        if (line.Kept.Count == 0 || !Directory.Exists(line.Directory))
        {
            return;
        }

        UninstallCommand.RequireSystemd();
        line.Former.Keep(line.Former.FindKeptFlags().SelectMany(static words => words));
        await Console.Out.WriteLineAsync(
            $"keeping this machine's flags: {ShellLine.Of([.. line.Kept])}\n"
            + $"to drop one, delete its line in {HintFile.KeptFlags.PathIn(line.Directory)}");
    }

    private static async Task<int> InstallAsync(SetupLine line, UnitPlanner planner, UnitInstaller installer)
    {
        UnitPlan plan = planner.Read(line.Role, line.Words);
        plan = plan with { Program = ProgramFile.Settle(plan.Program, line.Former.Unit?.Program) };
        var systemd = new Systemctl(TimeProvider.System);
        bool mustStop = line.Role == "join" && MachineFile.Find(line.Directory) is not null && planner.Unusable is null;
        bool isInterrupted = mustStop && await IsRunningAsync();
        if (mustStop)
        {
            // The join reads the line again, and needs the directory for that.
            await systemd.StopAsync(ServiceStart.Unit);
        }

        int code = await installer.InstallAsync(plan, line.Words, planner.Unusable);
        if (code != ExitCode.Success && isInterrupted)
        {
            // A line that is refused must not leave the machine down.
            await systemd.RunAsync("start", "--no-block", ServiceStart.Unit);
        }

        return code;
    }

    private static async Task<bool> IsRunningAsync()
    {
        string state = await new Systemctl(TimeProvider.System).ShowAsync(ServiceStart.Unit, "ActiveState");
        return state is "active" or "activating";
    }

    /// <summary>Turning encryption on is a rotation of keys, which the service leads by itself.</summary>
    private static async Task WaitForEncryptionAsync(SetupLine line)
    {
        bool IsPending() => HintFile.RotationKey.IsIn(line.Directory) || !SecretsKeyFile.Encrypts(line.Directory);
        string[] words = line.Configured;
        if (!(words.Contains(ChoreFlags.EncryptionFlag) || FlagLine.IsTrue(words, ChoreFlags.EncryptionFlag))
            || !IsPending())
        {
            return;
        }

        await Console.Out.WriteLineAsync("waiting until all Secrets are encrypted");
        for (TimeSpan waited = default; waited < RotationTimeout && IsPending(); waited += RetryDelays.UntilReady)
        {
            await Task.Delay(RetryDelays.UntilReady);
        }
    }

    private static async Task DescribeAsync(SetupLine line)
    {
        MachineFile? machine = MachineFile.Find(line.Directory);
        await Console.Out.WriteLineAsync(
            $"\nThe {(machine is { IsMaster: false } ? "node" : "master")} {line.NodeName} is ready, and starts at "
            + "every boot. `keelson status` checks it.");
        if (line.Role == "up")
        {
            await Console.Out.WriteLineAsync($"""

                To use the cluster here, or from wherever you copy the output of `keelson kubeconfig`:
                  export KUBECONFIG={Path.Combine(line.Directory, "admin.kubeconfig")}
                  kubectl get nodes
                """);
        }

        if (HintFile.RotationKey.IsIn(line.Directory))
        {
            await Console.Out.WriteLineAsync(
                "\nA rotation of the cluster's keys is under way. Machines can join once `keelson status` no longer "
                + "shows it.");
        }
        else if (line.Role == "up" && machine is not null)
        {
            string join = await LocalMaster.Open(line.Directory, TimeProvider.System)
                .CreateJoinCommandAsync(UpFlags.Shared, isForMaster: false, TokenCommand.NodeTtl);
            await Console.Out.WriteLineAsync($"""

                To add a node, run this on it within a day:
                  {join}
                `keelson token create` prints a new line, and with --master one for a master.
                """);
        }
    }
}
