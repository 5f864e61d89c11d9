using Keelson.Machines.Installation;
using Keelson.Machines.Membership;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson leave</c>: takes a machine out of its cluster, whether it runs or is lost.</summary>
internal static class LeaveCommand
{
    public static Command Create()
    {
        var name = new Argument<string?>("name")
        {
            Description = "Node, master or arbiter to remove. Defaults to this machine.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string> directory = Define.DataDirectory();
        Option<string> timeout = Define.Duration("--timeout", "5m", "How long to wait for the drain.");
        var force =
            Define.Switch("--force", "Only delete this machine's keys and store data. The machine must be stopped.");
        var command = new Command("leave", "Drain a machine and remove it from the cluster (run on a master)")
        {
            name, directory, timeout, force,
        };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() =>
        {
            string own = flags.FindDataDirectory(directory, isRemoving: true);
            var removal = new MachineRemoval(ProcessHost.Console);
            return flags.GetValue(force)
                ? removal.ClearAsync(own, flags.GetValue(name))
                : removal.LeaveAsync(
                    LocalMaster.Open(own, TimeProvider.System), flags.GetValue(name), flags.ReadDuration(timeout));
        }));
        return command.WithExamples("""
            # Drain and remove the node worker-1
            keelson leave worker-1

            # Reset this stopped machine, so that it can join again
            keelson leave --force
            """);
    }
}
