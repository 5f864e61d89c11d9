using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Cli.Output;
using Keelson.Hosting.Membership;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson leave</c>: takes a machine out of its cluster, whether it runs or is lost.</summary>
internal static class LeaveCommand
{
    public static Command Create()
    {
        var name = new Argument<string?>("name")
        {
            Description = "The node or master; otherwise this machine.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string> directory = Define.DataDirectory();
        Option<string> timeout = Define.Duration("--timeout", "5m", "How long its pods may take to move.");
        var force = new Option<bool>("--force")
        {
            Description =
                "Only clears the directory of this machine, which must be stopped: keys and the store's data.",
            Arity = ArgumentArity.Zero,
        };
        var command = new Command("leave", "Takes a machine out of the cluster; on a master.")
        {
            name, directory, timeout, force,
        };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() =>
        {
            string own = Path.GetFullPath(flags.GetRequiredValue(directory));
            var removal = new MachineRemoval(ProcessHost.Console);
            return flags.GetValue(force)
                ? removal.ClearAsync(own, flags.GetValue(name))
                : removal.LeaveAsync(
                    LocalMaster.Open(own, TimeProvider.System), flags.GetValue(name), flags.ReadDuration(timeout));
        }));
        return command;
    }
}
