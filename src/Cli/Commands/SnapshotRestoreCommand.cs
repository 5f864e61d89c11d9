using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.Tools.Progress;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson store snapshot restore</c>: creates a data directory from a backup of this store or of etcd 3.5 to 3.7.
/// Accepts etcdutl's flags. If none of them describes a cluster, the server takes its member and cluster from its own
/// flags at the first start.
/// </summary>
internal static class SnapshotRestoreCommand
{
    private const string DataDirectorySuffix = ".etcd";

    private static readonly Argument<string> FileArgument = new("file") { Description = "Snapshot file." };

    private static readonly Option<string?> DataDirectory =
        Define.Folder("--data-dir", "Data directory to create. Defaults to <name>.etcd.");

    private static readonly Option<string?> WalDirectory =
        Define.Flag<string?>("--wal-dir", "Dedicated directory for the write-ahead log.");

    private static readonly Option<string> NameOption =
        Define.Flag<string>("--name", "Name of the member.").WithDefault("default");

    private static readonly Option<bool> SkipHashCheck =
        Define.Flag<bool>("--skip-hash-check", "Accept a file without a checksum, such as a copied db file.");

    private static readonly Option<long> BumpRevision =
        Define.Flag<long>("--bump-revision", "Increase the latest revision by this amount.");

    private static readonly Option<bool> MarkCompacted = Define.Flag<bool>(
        "--mark-compacted", "Mark all earlier revisions as compacted. Must be used together with --bump-revision.");

    private static readonly Option<string?>[] Cluster =
    [
        new("--initial-cluster") { Description = "Members of the new cluster: name=url,name=url." },
        new("--initial-cluster-token") { Description = "Token that makes the new cluster's ID unique." },
        new("--initial-advertise-peer-urls") { Description = "Peer URLs of this member." },
    ];

    public static Command Create()
    {
        var command = new Command("restore", "Restore a snapshot into a new data directory")
        {
            FileArgument, DataDirectory, WalDirectory, NameOption, SkipHashCheck, BumpRevision, MarkCompacted,
        };
        Array.ForEach(Cluster, command.Add);
        command.Add(Define.Flag<string>("--initial-memory-map-size", "Ignored; accepted for etcdutl scripts."));
        command.SetAction((result, _) => ToolRunner.RunAsync(stop => RunAsync(result, stop)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        long bump = result.GetValue(BumpRevision);
        if (bump is < 0 or > RestoreOptions.RevisionBumpMax || bump > 0 != result.GetValue(MarkCompacted))
        {
            await Console.Error.WriteLineAsync(
                $"--bump-revision takes 1 to {RestoreOptions.RevisionBumpMax} and needs --mark-compacted, "
                + "which is not allowed without it");
            return ExitCode.Usage;
        }

        string directory = result.GetValue(DataDirectory) ?? result.GetValue(NameOption) + DataDirectorySuffix;
        var options = new RestoreOptions
        {
            SkipChecksum = result.GetValue(SkipHashCheck),
            RevisionBump = bump,
            Progress = new RestoreProgress(),
        };
        string file = result.GetRequiredValue(FileArgument);
        string wal = LogDirectory.Wanted(directory, result.GetValue(WalDirectory) ?? "");
        SnapshotRestore.RequireEmpty(directory);
        bool isLogApart = LogDirectory.WillBeSeparate(directory, wal);
        RestoreResult restored;
        switch (ReadMember(result, directory))
        {
            case OptionsReading.Refuse refuse:
                await Console.Error.WriteLineAsync(string.Join('\n', refuse.Faults));
                return ExitCode.Usage;
            case OptionsReading.Serve member:
                restored = await MemberRestore.RunAsync(file, directory, options, member.Options, cancellationToken);
                break;
            default:
                restored = await KeyValueStore.RestoreAsync(file, directory, options, cancellationToken);
                break;
        }

        if (isLogApart)
        {
            LogDirectory.Move(directory, wal);
        }

        await RestoreReport.WriteAsync(restored, directory);
        return ExitCode.Success;
    }

    /// <summary>Null if no flag describes a cluster.</summary>
    private static OptionsReading? ReadMember(ParseResult result, string directory)
    {
        string[] flags =
        [
            .. Cluster.Where(option => result.GetValue(option) is not null)
                .SelectMany(option => new[] { option.Name, result.GetValue(option)! }),
        ];
        return flags.Length == 0 ? null : OptionsReader.Read(
            ["--name", result.GetRequiredValue(NameOption), "--data-dir", directory, .. flags],
            new Dictionary<string, string>(),
            static _ => "");
    }
}
