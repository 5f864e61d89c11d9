using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Hosting.Backups;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Status;
using Keelson.Hosting.Stores;
using Keelson.Hosting.Text;
using Keelson.Store;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson restore</c>: fills a data directory with what <c>keelson backup</c> has saved.</summary>
internal static class RestoreCommand
{
    private const string OtherMachines = """

        Stop the old masters that still run. Then, once this one does:
          masters  `keelson leave --force` on an old one, and the line of `keelson token create --master`
          nodes    `keelson reconnect ADDRESS:PORT` on each, if this master has a new address
          others   `keelson status` shows the machines that stay away, and `keelson leave NAME` removes one
        """;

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
        var source = new RestoreInput();
        source.AddTo(command);
        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(async () =>
        {
            CancellationToken stop = new StopSignals().Token;
            string target = flags.GetResult(directory) is { Implicit: true } && FindSetUp() is { } own ? own
                : Path.TrimEndingDirectorySeparator(Path.GetFullPath(flags.GetRequiredValue(directory)));
            int code = await source.OpenAsync(
                flags, flags.GetRequiredValue(file), archive => RunAsync(archive, target, stop), stop);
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

    /// <summary>After <c>keelson install</c>, the same command line has always been a rehearsal in ./data.</summary>
    private static string? FindSetUp() =>
        DataDirectories.FindInstalled() is { } installed && HintFile.SetUp.IsIn(installed) ? installed : null;

    /// <param name="name">The machine's so far. Under another one, its node would end its pods.</param>
    private static string DescribeStart(BackupManifest manifest, FormerMachine former, string? name)
    {
        string directory = former.Directory;
        string[] own = name is null || name == Define.MachineName ? [] : [$"{JoinCommand.NameFlag}={name}"];
        if (FindSetUp() == directory)
        {
            IEnumerable<string> flags = RestorePlan.LineOf(UpFlags.Shared, manifest, directory, null).Skip(2);
            return ShellLine.Of(["keelson", "setup", .. flags, .. own]);
        }

        string? runtime = former.FindRuntime() ?? ContainerRuntimes.DefaultSockets.FirstOrDefault(Path.Exists);
        return ShellLine.Of([.. RestorePlan.LineOf(UpFlags.Shared, manifest, directory, runtime), .. own]);
    }

    private static string DescribeFiles(string directory, string? replaced) =>
        (replaced is null ? "" : $"The former store and keys are in {replaced}: delete that when all is well.\n")
        + (Directory.Exists(Path.Combine(directory, "node"))
            ? "This node's pods and volumes are kept as they are."
            : "A backup has no volumes. Keep node/volumes of the former data directory, or move it into this one.");

    /// <summary>What belongs to the machine, not to its cluster, outlasts the restore.</summary>
    private static (string? Name, string[][] Flags) FindOwnFlags(FormerMachine former)
    {
        try
        {
            return (former.FindName(), former.FindKeptFlags());
        }
        catch (IOException exception)
        {
            // Damage to the former state must not prevent its replacement.
            Console.Error.WriteLine($"this machine's former name and flags are not known: {exception.Message}");
            return (null, []);
        }
    }

    private static async Task<int> RunAsync(string file, string directory, CancellationToken stop)
    {
        var former = FormerMachine.In(directory);
        (string? name, string[][] kept) = FindOwnFlags(former);
        (BackupManifest manifest, RestoreResult store, string? replaced) =
            await new ClusterRestore(TimeProvider.System, new RestoreProgress()).RunAsync(file, directory, stop);
        former.KeepAfterRestore(kept, manifest);
        await Console.Out.WriteLineAsync($"""
            restored the cluster as of {manifest.Created:u} into {directory}, at revision {store.Revision}
            {DescribeFiles(directory, replaced)}

            This starts it with the cluster's flags:
              {DescribeStart(manifest, former, name)}
            """);
        await (manifest.AcceptsMachines ? Console.Out.WriteLineAsync(OtherMachines) : Task.CompletedTask);
        if (StoreConnection.FindEndpoints(manifest.Flags) is { } endpoints)
        {
            await Console.Error.WriteLineAsync(
                $"The objects were in the store at {endpoints}; now the master has them.");
        }

        if (store.AuthWasEnabled)
        {
            await Console.Error.WriteLineAsync(
                "That store had users, and this one asks for them too: `etcdctl auth disable` as its root ends that.");
        }

        return ExitCode.Success;
    }
}
