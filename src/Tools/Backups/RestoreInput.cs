using Keelson.Hosting.Local;
using Keelson.Hosting.Text;
using Keelson.Machines.Backups;
using Keelson.S3;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Tools.Processes;
using Keelson.Tools.Progress;
using Keelson.Tools.Stores;

namespace Keelson.Tools.Backups;

/// <summary>What a restore reads: a file, an encrypted one, one in S3, or a moment of a continuous backup.</summary>
/// <param name="source">A path or a URL.</param>
/// <param name="moment">The time or revision that was asked for.</param>
/// <param name="locate">Completes the URL of a backup in S3.</param>
/// <param name="findKeyFile">Called only where a key may be needed; returns null if none is named.</param>
internal sealed class RestoreInput(
    string source, RestoreOptions moment, Func<string, S3Location> locate, Func<string?> findKeyFile)
{
    public bool AsksForRevision => moment.AtRevision is not null;

    private bool AsksForMoment => moment is not { AtTime: null, AtRevision: null };

    /// <summary>The directory of a stopped store, or a folder of lost writes; null if the source is a backup.</summary>
    /// <exception cref="FormatException">A flag does not fit.</exception>
    public string? FindStore()
    {
        if (!Directory.Exists(source) || !StoppedStore.IsIn(StoppedStore.Locate(source))
            || BackupLocation.OfFolder(source).ListSpans().Length > 0)
        {
            return null;
        }

        return AsksForMoment
            ? throw new FormatException($"--at needs the folder of a continuous backup, and {source} has a store")
            : StoppedStore.Locate(source);
    }

    /// <summary>Null for a single file.</summary>
    /// <exception cref="FormatException">A flag is missing, or does not fit.</exception>
    public BackupLocation? FindFolder(CancellationToken stop)
    {
        if (S3Location.IsUrl(source) && !source.EndsWith(CopyName.Suffix, StringComparison.Ordinal))
        {
            return S3Target.Locate(locate(source), stop);
        }

        if (Directory.Exists(source))
        {
            return BackupLocation.OfFolder(source);
        }

        return AsksForMoment ? throw RefuseFile() : null;
    }

    /// <summary>Members that each restored their own directory would begin with different states.</summary>
    /// <exception cref="FormatException">The source is the directory of a store.</exception>
    public void RequireBackup()
    {
        if (FindStore() is { } store)
        {
            throw new FormatException(
                $"expected a backup, found a store in {store}: look at it with --serve, or make a snapshot of it with "
                + $"`{ShellLine.Of("keelson", "store", "snapshot", "save", "store.db", "--data-dir", store)}`");
        }
    }

    public MomentRestore RestoreOf(BackupLocation folder, CancellationToken stop) =>
        new(folder, moment with { KeyFile = findKeyFile(), Progress = new RestoreProgress("replayed") }, stop);

    public async Task ListAsync(CancellationToken stop)
    {
        BackupLocation folder = FindFolder(stop) ?? throw RefuseFile();
        BackupSpan[] spans = folder.ListSpans();
        (string Name, BackupHead Head)[] scheduled = ListScheduled(folder);
        if (spans.Length + scheduled.Length == 0)
        {
            throw new IOException($"there is nothing to restore in {source}");
        }

        foreach (IGrouping<string, BackupSpan> timeline in spans.GroupBy(static span => span.Timeline))
        {
            await Console.Out.WriteLineAsync(
                timeline.Key + TimelineListing.Describe(timeline, "  "), CancellationToken.None);
        }

        foreach ((string name, BackupHead head) in scheduled)
        {
            await Console.Out.WriteLineAsync(
                head.Revision == 0 ? name : $"{name}\n  revision {head.Revision}", CancellationToken.None);
        }

        if (spans.Length > 0)
        {
            await WarnIfUnreadableAsync(folder, stop);
        }
    }

    /// <summary>Calls the function with the backup of a cluster.</summary>
    /// <exception cref="FormatException">A flag is missing.</exception>
    public Task OpenAsync(Func<ClusterSource, Task> use, CancellationToken stop)
    {
        if (FindFolder(stop) is not { } folder || !UsesTimelines(folder))
        {
            return OpenArchiveAsync(file => use(ClusterSource.OfArchive(file, stop)), stop);
        }

        MomentRestore restore = RestoreOf(folder, stop);
        // The caller may stop a running master.
        restore.Check();
        return use(ClusterSource.OfMoment(restore, RestoreReport.Write) with { MayGrow = !AsksForMoment });
    }

    /// <summary>An archive that no key here opens is listed without its cluster and revision.</summary>
    private (string Name, BackupHead Head)[] ListScheduled(BackupLocation folder)
    {
        BackupHead? FindHead(string name)
        {
            if (folder.Target is S3Target)
            {
                return CopyName.Parse(name) is { } copy ? copy.Head ?? BackupHead.Unknown : null;
            }

            string file = Path.Combine(folder.Target.Place, name);
            if (Path.GetExtension(name) != ".tar")
            {
                return null;
            }

            try
            {
                return BackupCipher.IsEncrypted(file)
                    ? BackupHead.Find(file, BackupCipher.Of(findKeyFile())) ?? BackupHead.Unknown
                    : BackupHead.Find(file);
            }
            catch (Exception exception) when (exception is UnauthorizedAccessException or FileNotFoundException)
            {
                // It is another user's, or has just been pruned.
                return null;
            }
        }

        return folder.Only is not null ? [] :
        [
            .. from file in folder.Target.List("")
               where file.Bytes > 0
               let head = FindHead(file.Name)
               where head is not null
               orderby head.Revision, TimeOf(file.Name)
               select (file.Name, head),
        ];
    }

    /// <summary>A list comes from the names of files, which need no key, but its reader counts on a restore.</summary>
    private async Task WarnIfUnreadableAsync(BackupLocation folder, CancellationToken stop)
    {
        try
        {
            RestoreOf(folder, stop).Check();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(
                $"warning: a restore with these flags would fail: {exception.Message}", CancellationToken.None);
        }
    }

    private FormatException RefuseFile() =>
        new($"--at and --list need the folder of a continuous backup, and {source} is no folder");

    /// <exception cref="IOException">A scheduled backup beside them may be the one that is meant.</exception>
    private bool UsesTimelines(BackupLocation folder)
    {
        if (AsksForRevision || folder.Only is not null)
        {
            return true;
        }

        if (folder.ReadTimelines().MaxBy(static each => each.Moments[^1].Revision) is not { } best)
        {
            return AsksForMoment;
        }

        foreach ((string name, BackupHead head) in ListScheduled(folder).Reverse())
        {
            // Without its key, nothing tells whose an archive is.
            bool isLocked = head == BackupHead.Unknown && folder.Target is not S3Target && findKeyFile() is null;
            bool isForeign = head.Cluster.Id is { } id && $"{id:N}" != best.Name.Source;
            bool isNewer = head == BackupHead.Unknown
                ? TimeOf(name) > best.Moments[^1].Time
                : head.Revision > best.Moments[^1].Revision;
            if (moment.AtTime is { } wanted ? isNewer && TimeOf(name) <= wanted : isLocked || isForeign || isNewer)
            {
                throw new IOException(
                    "a scheduled backup may be newer than the continuous one, or of another cluster. Name the one to "
                    + $"restore:\n  {folder.Target.Place}/{name}{(isLocked ? " (needs --backup-key-file)" : "")}\n"
                    + $"  {folder.Target.Place}/{best.Name}");
            }
        }

        return true;
    }

    private static DateTimeOffset? TimeOf(string name) => CopyName.Parse(name)?.Time ?? BackupFolder.TimeOf(name);

    /// <summary>Calls the function with the path of a plain archive, which may be temporary.</summary>
    private async Task OpenArchiveAsync(Func<string, Task> use, CancellationToken stop)
    {
        bool isRemote = S3Location.IsUrl(source);
        if (!isRemote && !(File.Exists(source) && BackupCipher.IsEncrypted(source)))
        {
            await use(Path.GetFullPath(source));
            return;
        }

        // The archive has the cluster's keys, and only this user can enter the folder.
        using var folder = new ScratchFolder("keelson-restore-");
        string path = Path.Combine(folder.Path, "backup.tar");
        await using (FileStream plain = File.Create(path))
        {
            await (isRemote ? DownloadAsync(locate(source), plain, stop) : DecryptAsync(plain, stop));
        }

        await use(path);
    }

    private static async Task DownloadAsync(S3Location place, Stream plain, CancellationToken stop)
    {
        await Console.Out.WriteLineAsync($"downloading from {place.UrlOf(place.Key)}", CancellationToken.None);
        string url = await new S3Backups(place, TimeProvider.System).DownloadAsync(plain, stop);
        await Console.Out.WriteLineAsync($"decrypted {url}", CancellationToken.None);
    }

    private async Task DecryptAsync(Stream plain, CancellationToken stop)
    {
        var cipher = new BackupCipher(
            findKeyFile() ?? throw new FormatException($"{source} is encrypted, and needs --backup-key-file"));
        await using FileStream encrypted = File.OpenRead(source);
        await cipher.DecryptAsync(encrypted, plain, stop);
    }
}
