using Keelson.Hosting.Text;
using Keelson.Machines.Status;
using Keelson.Tools.Backups;
using Keelson.Tools.Serving;
using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson restore</c>: fills a data directory with what <c>keelson backup</c> has saved.</summary>
internal static class RestoreCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("file")
        {
            Description = "Backup file or its URL; or a folder or s3://BUCKET/FOLDER, for the last moment there.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> abandons = Define.Switch(
            "--abandon", "Restore nothing, and let this master serve again if it waits for another machine's restore.");
        Option<string> directory = Define.DataDirectory();
        var command = new Command("restore", "Restore a cluster backup into a data directory")
        {
            file, directory, abandons,
        };
        var moment = new MomentFlags();
        command.Add(Define.Config());
        moment.AddTo(command);
        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(() =>
        {
            if (flags.GetValue(abandons) == (flags.GetValue(file) is not null))
            {
                throw new FormatException($"expected either a backup or {abandons.Name}");
            }

            return flags.GetValue(file) is { } backup
                ? RunAsync(flags, backup, directory, moment)
                : MachineRestore.AbandonAsync(flags.FindDataDirectory(directory));
        }));
        return command.WithExamples("""
            # Restore a backup, and print the command that starts the cluster
            keelson restore cluster.tar --data-dir /var/lib/keelson

            # Look at the cluster as it was ten minutes ago
            keelson restore /var/lib/keelson/backups --at 10m --serve
            """);
    }

    private static async Task RunAsync(ParseResult flags, string backup, Option<string> directory, MomentFlags moment)
    {
        CancellationToken stop = new StopSignals().Token;
        bool isNamed = flags.GetResult(directory) is not { Implicit: true };
        string target = !isNamed && MachineRestore.FindSetUp() is { } own
            ? own
            : Path.TrimEndingDirectorySeparator(Path.GetFullPath(flags.GetRequiredValue(directory)));
        FlagSet typed = flags.ReadGiven();
        string? Find(Option option) => ConfigFile.Find(typed, option.Name, option.FindPathKind());
        RestoreInput input = moment.Read(flags, backup, Find);
        if (flags.GetValue(moment.Lists))
        {
            await input.ListAsync(stop);
        }
        else if (!flags.GetValue(moment.Serves))
        {
            await RestoreAsync(input, target, isNamed, stop);
        }
        else if (input.FindStore() is { } store)
        {
            string? machine = isNamed ? null : StoppedCluster.FindMachine(store);
            await BackupView.ServeClusterAsync(StoppedCluster.Read(store, machine ?? target, stop), stop);
        }
        else
        {
            await input.OpenAsync(source => BackupView.ServeClusterAsync(source, stop), stop);
        }
    }

    private static async Task RestoreAsync(RestoreInput input, string target, bool isNamed, CancellationToken stop)
    {
        input.RequireBackup();
        await input.OpenAsync(source => MachineRestore.RunAsync(source, target, UpFlags.Shared, stop), stop);
        if (!isNamed && DataDirectories.FindInstalled() is { } installed && installed != target)
        {
            await Console.Error.WriteLineAsync(
                "The installed service is as it was. To restore its cluster, add "
                + ShellLine.Of("--data-dir", installed),
                CancellationToken.None);
        }
    }
}
