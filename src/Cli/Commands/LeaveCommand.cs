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
        var abandons = Define.Switch(
            StrandedVolumes.Flag, "Leave even if claims have their data on the node. The data stays on its disk.");
        var now = Define.Switch("--now", "Revoke the node's certificates at once, without a drain, as after a theft.");
        var forgotten =
            Define.Switch("--forgotten", "Revoke a node's name that the cluster does not know, as after a restore.");
        var command = new Command("leave", "Drain a machine and remove it from the cluster (run on a master)")
        {
            name, directory, timeout, abandons, now, forgotten, force,
        };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() =>
        {
            string own = flags.FindDataDirectory(directory, isRemoving: true);
            var removal = new MachineRemoval(ProcessHost.Console);
            return flags.GetValue(force)
                ? removal.ClearAsync(own, flags.GetValue(name))
                : removal.LeaveAsync(
                    LocalMaster.Open(own, TimeProvider.System),
                    flags.GetValue(name),
                    new LeaveOptions(
                        flags.ReadDuration(timeout),
                        flags.GetValue(abandons),
                        flags.GetValue(now),
                        flags.GetValue(forgotten)));
        }));
        return command.WithExamples("""
            # Drain and remove the node worker-1
            keelson leave worker-1

            # Remove a lost node, although claims have their data on it
            keelson leave worker-2 --abandon-volumes

            # Shut out a stolen node, which may still be running
            keelson leave shop-7 --now --abandon-volumes

            # Reset this stopped machine, so that it can join again
            keelson leave --force
            """);
    }
}
