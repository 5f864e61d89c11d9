using Keelson.EtcdServer.Flags;
using Keelson.EtcdServer.Takeover;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.Tools.Backups;
using Keelson.Tools.Progress;
using Keelson.Tools.Serving;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson store snapshot restore</c>: creates a data directory from a backup of this store or of etcd 3.5 to 3.7.
/// Accepts etcdutl's flags. If none of them describes a cluster, the server takes its member and cluster from its own
/// flags at the first start.
/// </summary>
internal static class SnapshotRestoreCommand
{
    private const string DataDirectorySuffix = ".etcd";

    private static readonly Argument<string> FileArgument =
        new("file") { Description = "Snapshot file, - for standard input, or a continuous backup's folder or URL." };

    private static readonly MomentFlags Moment = new();

    private static readonly Option<string?> DataDirectory =
        Define.Folder("--data-dir", "Data directory to create. Defaults to <name>.etcd.");

    private static readonly Option<string?> WalDirectory =
        Define.Flag<string?>("--wal-dir", "Dedicated directory for the write-ahead log.").AsPath(PathKind.Unchecked);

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
        Moment.AddTo(command);
        command.SetAction((result, _) => ToolRunner.RunWithUsageAsync(() => RunAsync(result, new StopSignals().Token)));
        return command;
    }

    private static async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        long bump = result.GetValue(BumpRevision);
        if (bump is < 0 or > RestoreOptions.RevisionBumpMax || bump > 0 != result.GetValue(MarkCompacted))
        {
            throw new FormatException(
                $"--bump-revision takes 1 to {RestoreOptions.RevisionBumpMax} and needs --mark-compacted, "
                + "which is not allowed without it");
        }

        var options = new RestoreOptions
        {
            SkipChecksum = result.GetValue(SkipHashCheck),
            RevisionBump = bump,
            Progress = new RestoreProgress(),
        };
        if (result.GetValue(Moment.Lists))
        {
            await InputOf(result).ListAsync(cancellationToken);
        }
        else if (!result.GetValue(Moment.Serves))
        {
            await FillAsync(result, options, cancellationToken);
        }
        else if (InputOf(result).FindStore() is { } store)
        {
            await BackupView.ServeStoppedAsync(store, options, cancellationToken);
        }
        else
        {
            await BackupView.ServeStoreAsync(
                (folder, own) => RestoreAsync(result, folder, own, member: null, cancellationToken),
                options,
                cancellationToken);
        }
    }

    private static async Task FillAsync(ParseResult result, RestoreOptions options, CancellationToken cancellationToken)
    {
        InputOf(result).RequireBackup();
        string directory = result.GetValue(DataDirectory) ?? result.GetValue(NameOption) + DataDirectorySuffix;
        string wal = LogDirectory.Wanted(directory, result.GetValue(WalDirectory) ?? "");
        SnapshotRestore.RequireEmpty(directory);
        bool isLogApart = LogDirectory.WillBeSeparate(directory, wal);
        OptionsReading? member = ReadMember(result, directory);
        if (member is OptionsReading.Refuse refuse)
        {
            throw new FormatException(string.Join('\n', refuse.Faults));
        }

        RestoreResult restored = await RestoreAsync(
            result, directory, options, (member as OptionsReading.Serve)?.Options, cancellationToken);
        if (isLogApart)
        {
            LogDirectory.Move(directory, wal);
        }

        await RestoreReport.WriteAsync(restored, directory);
    }

    private static RestoreInput InputOf(ParseResult flags) =>
        Moment.Read(flags, flags.GetRequiredValue(FileArgument), option => flags.GetValue<string?>(option.Name));

    private static async Task<RestoreResult> RestoreAsync(
        ParseResult flags, string directory, RestoreOptions options, StoreServerOptions? member, CancellationToken stop)
    {
        ValueTask<RestoreResult> RestoreFileAsync(string file) => member is null
            ? KeyValueStore.RestoreAsync(file, directory, options, stop)
            : MemberRestore.RunAsync(file, directory, options, member, stop);

        RestoreInput input = InputOf(flags);
        if (input.FindFolder(stop) is not { } folder)
        {
            string file = flags.GetRequiredValue(FileArgument);
            EtcdDirectory.RequireNotTakenOver(file);
            return file == PipedSnapshot.Argument && !File.Exists(file)
                ? await PipedSnapshot.RestoreAsync(directory, RestoreFileAsync, stop)
                : await RestoreFileAsync(file);
        }

        if (member is not null && InitialMembers.Of(member).Count > 1
            && (folder.Only is null || !input.AsksForRevision))
        {
            throw new FormatException(
                "all members must restore the same state: name a timeline and --at REVISION, which --list shows");
        }

        (RestoredMoment moment, RestoreResult store) =
            await input.RestoreOf(folder, stop).RunAsync(directory, RestoreFileAsync);
        RestoreReport.Write(moment);
        return store;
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
