using System.CommandLine;
using System.Runtime.CompilerServices;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Cli.Units;
using Keelson.Hosting.Installation;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Membership;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Status;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson setup</c>: from a bare machine to a running master or node. It can always be repeated.</summary>
internal static class SetupCommand
{
    private const string InstalledProgram = "/usr/local/bin/keelson";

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
        var line = SetupLine.Of(flags.GetValue(Args) ?? [], root);
        UnitInstaller.RequireRole(new UnitPlanner(root).Read(line.Role, line.Words), "setup");
        UninstallCommand.RequireSystemd();
        await CheckAsync(line, root, flags.GetValue(IgnoresFaults));
        Uninstallation.Cancel();
        var folder = new UnitFolder(UnitFolder.Default);
        folder.RequireWritable(line.Role);
        if (line.RunsContainerd)
        {
            await Console.Out.WriteLineAsync($"starting {OwnContainerd.Unit}");
            await ContainerdUnit.StartAsync(new OwnContainerd(line.Directory), folder);
        }

        int code = await InstallAsync(line, new UnitPlanner(root), new UnitInstaller(folder, run));
        if (code == ExitCode.Success)
        {
            HintFile.SetUp.Write(line.Directory, []);
            await Console.Out.WriteLineAsync($"starting {ServiceStart.Unit}");
            await new ServiceStart(line.Directory, ProcessHost.Console)
                .RunAsync(line.NodeName, flags.ReadDuration(Timeout));
            return await ToolRunner.RunOnClusterAsync(() => DescribeAsync(line));
        }

        return code;
    }

    private static async Task CheckAsync(SetupLine line, Command root, bool ignoresFaults)
    {
        string state = await new Systemctl(TimeProvider.System).ShowAsync(ServiceStart.Unit, "ActiveState");
        IReadOnlyList<Finding> findings = await new Preflight(TimeProvider.System).RunAsync(
            await line.FindNeedsAsync(root) with
            {
                RunsContainerd = line.RunsContainerd,
                IsRunning = state is "active" or "activating",
            });
        await Console.Out.WriteLineAsync($"{string.Join('\n', findings)}\n");
        if (!ignoresFaults && findings.Any(static finding => finding.Severity == FindingSeverity.Fault))
        {
            throw new IOException($"nothing was changed. Fix the faults above, or add {IgnoresFaults.Name}");
        }
    }

    private static async Task<int> InstallAsync(SetupLine line, UnitPlanner planner, UnitInstaller installer)
    {
        UnitPlan plan = planner.Read(line.Role, line.Words);
        if (line.Role == "join" && MachineFile.Find(line.Directory) is not null && planner.Unusable is null)
        {
            // The join reads the line again, and needs the directory for that.
            await new Systemctl(TimeProvider.System).StopAsync(ServiceStart.Unit);
        }

        return await installer.InstallAsync(plan with { Program = Settle(plan.Program) }, line.Words, planner.Unusable);
    }

    /// <summary>A program that was unpacked in a home or temporary directory would not be there for long.</summary>
    private static IReadOnlyList<string> Settle(IReadOnlyList<string> program)
    {
        if (RuntimeFeature.IsDynamicCodeSupported || program[0].Split('/') is ["", "usr" or "opt", ..])
        {
            return program;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(InstalledProgram)!);
        File.Copy(program[0], $"{InstalledProgram}.new", overwrite: true);
        File.Move($"{InstalledProgram}.new", InstalledProgram, overwrite: true);
        Console.Out.WriteLine($"copied this program to {InstalledProgram}");
        return [InstalledProgram];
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

        if (line.Role == "up" && machine is not null)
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
