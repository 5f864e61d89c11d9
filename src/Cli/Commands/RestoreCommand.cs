using Keelson.Hosting.Status;
using Keelson.Hosting.Text;
using Keelson.Tools.Backups;
using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson restore</c>: fills a data directory with what <c>keelson backup</c> has saved.</summary>
internal static class RestoreCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("file")
        {
            Description = "Backup file; or s3://BUCKET/FOLDER for the newest one there, or the URL of one.",
        };
        Option<string> directory = Define.DataDirectory();
        var command = new Command("restore", "Restore a cluster backup into a data directory")
        {
            file, directory,
        };
        var s3 = new S3Flags();
        command.Add(Define.Config());
        s3.AddTo(command, HelpGroup.Store);
        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(async () =>
        {
            CancellationToken stop = new StopSignals().Token;
            string target = flags.GetResult(directory) is { Implicit: true } && MachineRestore.FindSetUp() is { } own
                ? own
                : Path.TrimEndingDirectorySeparator(Path.GetFullPath(flags.GetRequiredValue(directory)));
            FlagSet typed = flags.ReadGiven();
            string? Find(Option option) => ConfigFile.Find(typed, option.Name, option.FindPathKind());
            int code = await new RestoreInput(url => s3.Read(url, Find), () => s3.ReadKeyFile(Find)).OpenAsync(
                flags.GetRequiredValue(file),
                archive => MachineRestore.RunAsync(archive, target, UpFlags.Shared, stop),
                stop);
            if (flags.GetResult(directory) is { Implicit: true }
                && DataDirectories.FindInstalled() is { } installed && installed != target)
            {
                await Console.Error.WriteLineAsync(
                    "The installed service is as it was. To restore its cluster, add "
                    + ShellLine.Of("--data-dir", installed));
            }

            return code;
        }));
        return command.WithExamples("""
            # Restore a backup, and print the command that starts the cluster
            keelson restore cluster.tar --data-dir /var/lib/keelson
            """);
    }
}
