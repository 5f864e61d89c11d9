using Keelson.Hosting.Text;
using Keelson.Machines.Backups;
using Keelson.Tools.Progress;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson backup</c>: saves a running control plane in one file.</summary>
internal static class BackupCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("file")
        {
            Description = "File to write. An earlier backup of this cluster is overwritten.",
        };
        Option<string> directory = Define.DataDirectory();
        var command = new Command("backup", "Back up the cluster's objects, keys and flags (run on a master)")
        {
            file, directory,
        };
        command.SetAction((flags, _) => ToolRunner.RunAsync(async stop =>
        {
            string path = Path.GetFullPath(flags.GetRequiredValue(file));
            await new ClusterBackup(ProcessHost.Console, new DownloadProgress())
                .RunAsync(flags.FindDataDirectory(directory), path, stop);
            string advice = BackupCipher.IsEncrypted(path)
                ? "It is encrypted like all backups in that folder: a restore needs the master's --backup-key-file."
                : "It has the cluster's keys and secrets: keep it on another machine, where nobody else reads it.";
            await Console.Out.WriteLineAsync(
                $"saved and checked {path}, {HumanBytes.Format(new FileInfo(path).Length)}\n{advice}",
                CancellationToken.None);
        }));
        return command.WithExamples("""
            # Back up the running cluster
            keelson backup cluster.tar --data-dir /var/lib/keelson
            """);
    }
}
