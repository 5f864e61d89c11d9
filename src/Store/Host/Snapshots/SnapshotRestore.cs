using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Threads;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Restores a backup to a new or empty directory. It is built under a temporary name and renamed when everything is
/// durable. The next restore removes what an interrupted one left.
/// </summary>
internal static class SnapshotRestore
{
    /// <summary>Appended to the directory's name until it is complete; see <see cref="WorkPath"/>.</summary>
    public const string PartialSuffix = ".partial";

    /// <summary>The file to which a moment of a continuous backup is written on its way.</summary>
    public const string MomentName = "keelson-moment.db";

    // Newer formats are unknown; etcd does not start on a newer version either.
    private static readonly Version NewestStorageVersion = new(3, 7);

    /// <summary>Restores on another thread: the disk is read and written synchronously.</summary>
    public static async ValueTask<RestoreResult> RunAsync(
        string snapshotFile, string directory, RestoreOptions options, CancellationToken cancellationToken) =>
        await LoopWorkers.RunAsync(() => Run(snapshotFile, directory, options, cancellationToken));

    public static RestoreResult Run(
        string snapshotFile, string directory, RestoreOptions options, CancellationToken cancellationToken)
    {
        string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        string partial = WorkPath(target);
        RequireEmpty(target);
        using IDiskFile file = OpenSnapshot(snapshotFile);
        var snapshot = new SnapshotReader(file, snapshotFile);
        if (!options.SkipChecksum)
        {
            snapshot.VerifyTrailer(cancellationToken.ThrowIfCancellationRequested);
        }

        RequireKnownVersion(snapshot);
        RequireOnlyLeftovers(partial);
        // The lock refuses a second restore to the same directory, and so protects the files of the first.
        using IOwnedDisk disk = RealDisk.Open(partial);
        try
        {
            Clear(disk);
            RestoreResult result = BuildIn(disk, snapshot, options, cancellationToken);
            // Windows cannot rename a directory in which a file is open, and the lock must be held to the end.
            if (Directory.Exists(target) || OperatingSystem.IsWindows())
            {
                Directory.CreateDirectory(target);
                MoveInto(partial, target);
                Remove(partial, disk);
            }
            else
            {
                Directory.Move(partial, target);
                DurableFiles.SyncDirectory(Path.GetDirectoryName(target)!);
            }

            return result;
        }
        catch
        {
            Remove(partial, disk);
            throw;
        }
    }

    /// <summary>Restores into a directory that stays open. The caller removes what an interruption leaves.</summary>
    public static RestoreResult BuildIn(
        IDisk disk, SnapshotReader snapshot, RestoreOptions options, CancellationToken cancellationToken)
    {
        RequireKnownVersion(snapshot);
        using var build = new SnapshotBuild(new SharedDisk(disk), snapshot, options);
        return build.Run(cancellationToken);
    }

    /// <summary>
    /// The working path for a directory that is being restored. It is inside the directory if that exists, because it
    /// may be a mounted volume and the only place where its user may write. Otherwise it is next to it.
    /// </summary>
    public static string WorkPath(string directory) => Directory.Exists(directory)
        ? Path.Combine(directory, PartialSuffix)
        : Path.TrimEndingDirectorySeparator(directory) + PartialSuffix;

    /// <summary>A backup, for reading.</summary>
    /// <exception cref="DiskException">The file cannot be opened.</exception>
    public static IDiskFile OpenSnapshot(string path) => RealDisk.OpenForReading(path);

    /// <summary>
    /// An interrupted restore leaves only roots and segments. Anything else is somebody's, and so is a store that was
    /// ever opened, which has a log.
    /// </summary>
    public static void RequireOnlyLeftovers(string partial)
    {
        var folder = new DirectoryInfo(partial);
        if (!folder.Exists)
        {
            return;
        }

        FileSystemInfo? other = folder.LinkTarget is not null
            ? folder
            : folder.EnumerateFileSystemInfos().FirstOrDefault(static entry => !IsLeftover(entry));
        if (other is not null)
        {
            throw new IOException(
                $"expected only the files of an interrupted restore in {partial}, found {other.Name}: move {partial} "
                + "away, or restore into another directory");
        }
    }

    private static bool IsLeftover(FileSystemInfo entry) => entry is FileInfo { Name: var name }
        && (name is RealDisk.LockName or MomentName || RootSlots.IsFileName(name) || RootRecord.MayName(name)
            || PortableDisk.IsDeleted(name));

    private static void RequireKnownVersion(SnapshotReader snapshot)
    {
        if (snapshot.ReadStorageVersion() is { } version
            && new Version(version.Major, version.Minor) > NewestStorageVersion)
        {
            throw StoreVersionException.OfBackup(snapshot.Name, $"{version}", $"{NewestStorageVersion}");
        }
    }

    /// <exception cref="IOException">The path is a file, or a directory that is not empty.</exception>
    public static void RequireEmpty(string target)
    {
        if (File.Exists(target)
            || (Directory.Exists(target) && Directory.EnumerateFileSystemEntries(target).Any(IsForeign)))
        {
            throw new IOException($"{target} is not empty: restore into a new directory");
        }
    }

    /// <summary>The files go while they are locked. Windows removes their directory only when none is open.</summary>
    public static void Remove(string partial, IOwnedDisk disk)
    {
        if (Directory.Exists(partial))
        {
            Clear(disk);
            File.Delete(Path.Combine(partial, RealDisk.LockName));
            disk.Dispose();
            BusyFiles.Retry(() => Directory.Delete(partial));
        }
    }

    public static void Clear(IDisk disk)
    {
        foreach (string name in disk.List())
        {
            disk.Delete(name);
        }
    }

    private static bool IsForeign(string path) =>
        !Path.GetFileName(path).StartsWith(PartialSuffix, StringComparison.Ordinal);

    /// <summary>
    /// The roots are moved first, so that a start refuses an interrupted move instead of taking it for a new store. The
    /// segments that they name are moved last, so that a member never starts with the data but without its identity.
    /// </summary>
    private static void MoveInto(string partial, string target)
    {
        IEnumerable<IGrouping<int, string>> rounds = Directory.GetFiles(partial)
            .Select(static file => Path.GetFileName(file))
            .GroupBy(static name => RootSlots.IsFileName(name) ? 0 : RootRecord.MayName(name) ? 2 : 1);
        foreach (IGrouping<int, string> round in rounds.OrderBy(static round => round.Key))
        {
            foreach (string name in round)
            {
                BusyFiles.Retry(() => File.Move(Path.Combine(partial, name), Path.Combine(target, name)));
            }

            DurableFiles.SyncDirectory(target);
        }
    }
}
