using Keelson.Tools.Machines;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson reconnect</c>: for a machine that knows no master's present address.</summary>
internal static class ReconnectCommand
{
    public static Command Create()
    {
        var masters = new Argument<string>("master")
        {
            Description = "Comma-separated new addresses or DNS names of masters (HOST:PORT).",
        };
        Option<string> directory = Define.DataDirectory();
        var command = new Command("reconnect", "Point this machine at a master after all masters have changed address")
        {
            masters, directory,
        };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() => ClusterAccess.ReconnectAsync(
            flags.FindDataDirectory(directory), ServerList.Parse(flags.GetRequiredValue(masters)))));
        return command;
    }
}
