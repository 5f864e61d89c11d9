using System.CommandLine;
using Keelson.Cli.Backups;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson backup</c>: saves a running control plane in one file.</summary>
internal static class BackupCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("file") { Description = "Where to save it; an earlier backup is replaced." };
        Option<string> directory = MachineTool.DataDirectory();
        var command = new Command("backup", "Saves the cluster's objects, keys and flags; on a master that runs.")
        {
            file, directory,
        };
        command.SetAction((flags, _) => ToolRunner.RunAsync(async stop =>
        {
            string path = Path.GetFullPath(flags.GetRequiredValue(file));
            await ClusterBackup.RunAsync(Path.GetFullPath(flags.GetRequiredValue(directory)), path, stop);
            await Console.Out.WriteLineAsync($"""
                saved and checked {path}, {HumanBytes.Format(new FileInfo(path).Length)}
                It has the cluster's keys and secrets: keep it on another machine, where nobody else reads it.
                """);
            return ExitCode.Success;
        }));
        return command;
    }
}
