using Keelson.Hosting.Local;
using Keelson.Hosting.Text;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;
using Keelson.StoreServer.Membership;
using Keelson.Tools.Rollouts;
using Keelson.Tools.Setup;
using Keelson.Tools.Units;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson upgrade</c>: replaces the program on all machines. Hidden flags run its helpers.</summary>
internal static class UpgradeCommand
{
    public static Command Create()
    {
        var files = new Argument<string[]>("files")
        {
            Description = "The new .deb or .tar.gz, one for each architecture. Without any, show the latest upgrade.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var pace = new PaceFlags();
        Option<bool> cancels = Define.Switch("--cancel", "Stop the upgrade, and roll back the upgraded machines.");
        Option<bool> returns = Define.Switch("--rollback", "Return all machines to their previous program.");
        Option<bool> agrees = Define.Switch(Confirmation.Flag, "Agree to the plan without being asked.");
        var checks = new Option<bool>(UpgradePreparation.CheckFlag) { Hidden = true };
        var guards = new Option<bool>(GuardUnit.Flag) { Hidden = true };
        var command = new Command("upgrade", "Upgrade all machines, and roll back if one fails (run on a master)")
        {
            files, cancels, returns, agrees, checks, guards,
        };
        pace.AddTo(command);
        command.AddCheck(flags =>
            (flags.GetValue(cancels), flags.GetValue(returns), flags.GetValue(files) is [_, ..]) is (true, true, _)
                or (true, _, true) or (_, true, true)
                ? "give either files, or --cancel, or --rollback"
                : null);
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() =>
        {
            if (flags.GetValue(checks))
            {
                return CheckAsync(flags.RootCommandResult.Command);
            }

            if (flags.GetValue(guards))
            {
                return new UpgradeGuard(ProcessHost.Console).RunAsync();
            }

            string directory = FindDirectory();
            Systemd.RequireControl();
            var confirmation = new Confirmation(flags.GetValue(agrees));
            var rollout = new ClusterRollout(PlanKind.Upgrade, directory, pace.Read(flags), confirmation);
            return flags.GetValue(cancels) ? rollout.CancelAsync()
                : flags.GetValue(returns) ? rollout.RollBackAsync()
                : rollout.RunAsync(
                    async () => flags.GetValue(files) is [_, ..] paths ? await GivenRelease.ReadAsync(paths) : null);
        }));
        return command.WithExamples("""
            # Upgrade the cluster while its pods keep running
            keelson upgrade keelson_*_amd64.deb keelson_*_arm64.deb
            # Let one node go first, and give each turn ten minutes to show a problem
            keelson upgrade keelson_*_amd64.deb --first shop-1 --soak 10m
            """);
    }

    private static string FindDirectory() => DataDirectories.FindInstalled() ?? throw new IOException(
        "this machine has no keelson.service: run this on an installed master, or upgrade by hand as the manual says");

    /// <summary>The new program reads what it would start with: the unit's flags, their files, and the data.</summary>
    private static async Task CheckAsync(Command root)
    {
        string directory = FindDirectory();
        InstalledUnit unit = InstalledUnit.Find(new UnitFolder(UnitFolder.Default))
            ?? throw new IOException("keelson.service runs neither `keelson up` nor `keelson join`");
        if (new UnitPlanner(root).Read(unit.Role, unit.Flags).FindUnusablePath() is { } unusable)
        {
            throw new IOException(unusable);
        }

        _ = MachineDirectory.Read(directory);
        _ = MachineDirectory.ReadSettings(directory);
        string store = Path.Combine(directory, "store");
        if (File.Exists(Path.Combine(store, IdentityFile.FileName)) && IdentityFile.FindOrigin(store) is null)
        {
            throw new IOException($"the store in {store} is of a newer version, or damaged");
        }

        await Console.Out.WriteLineAsync(ProgramVersion.Text);
    }
}
