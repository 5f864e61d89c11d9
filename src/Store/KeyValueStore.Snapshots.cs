using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Threads;

namespace Keelson.Store;

// Backups, and their restoration.
public sealed partial class KeyValueStore
{
    /// <summary>Null without <see cref="StoreOptions.ContinuousBackup"/>.</summary>
    public ContinuousBackupStatus? BackupStatus => _backup?.Status ?? _member?.BackupStatus;

    /// <summary>The moments that a continuous backup has, going by the names of its files.</summary>
    /// <param name="backupDirectory">The <see cref="ContinuousBackupOptions.Directory"/>.</param>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    public static IReadOnlyList<BackupSpan> ListBackupSpans(string backupDirectory) =>
        BackupLocation.OfFolder(backupDirectory).ListSpans();

    /// <summary>
    /// Writes a backup of the current state while writes continue: a bbolt file and its SHA-256, like <c>etcdctl
    /// snapshot save</c>. etcdutl and <see cref="RestoreAsync"/> can restore it. It needs a few MiB of memory, whatever
    /// its size.
    /// </summary>
    /// <param name="destination">Receives the backup in order. It is neither flushed nor closed.</param>
    /// <param name="cancellationToken">Cancels the backup between two pieces.</param>
    /// <returns>The revision of the backup.</returns>
    /// <exception cref="StoreException">
    /// Compacted: the destination accepted no data for ten minutes, after which compaction no longer waits. Stopped.
    /// </exception>
    /// <exception cref="StoreDiskException">The disk cannot be read.</exception>
    public async ValueTask<Revision> SnapshotAsync(Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        await CallerThread.LeaveAsync();
        return await ReadAsync(engine => engine.Snapshots.WriteAsync(destination, cancellationToken));
    }

    /// <summary>
    /// Creates a store from a backup of etcd 3.5 to 3.7 or of a Keelson store. All revisions, versions and leases are
    /// as they were, and so are the users and roles of servers. Raised alarms are not restored. The directory appears
    /// only when it is complete. The first lock in the new store makes its revision jump far ahead, so that no
    /// <see cref="StoreLock.FencingToken"/> is given out twice.
    /// </summary>
    /// <param name="snapshotFile">The backup; or the directory of a continuous one, or of its timeline.</param>
    /// <param name="directory">The directory of the new store. It must be empty or not exist.</param>
    /// <param name="options">Further options.</param>
    /// <param name="cancellationToken">Cancels the restoration, which leaves nothing behind.</param>
    /// <exception cref="StoreDamageException">The file is not a backup, or it is damaged.</exception>
    /// <exception cref="StoreDiskException">The disk failed, or a file does not exist.</exception>
    /// <exception cref="StoreVersionException">The backup has a storage version above 3.7.</exception>
    /// <exception cref="IOException">
    /// The directory is in use or not empty, or a continuous backup lacks what the moment needs.
    /// </exception>
    public static async ValueTask<RestoreResult> RestoreAsync(
        string snapshotFile,
        string directory,
        RestoreOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        options ??= new RestoreOptions();
        try
        {
            return await MomentRestore.RunOnPathAsync(snapshotFile, directory, options, cancellationToken);
        }
        catch (DiskException cause)
        {
            throw new StoreDiskException(cause);
        }
    }

    /// <summary>
    /// The hash of etcd's HashKV. It is the same in all stores with the same revision history, including etcd.
    /// </summary>
    /// <param name="revision">The last revision that is hashed; by default the newest.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision, Stopped.</exception>
    /// <exception cref="StoreDiskException">The disk cannot be read.</exception>
    public async ValueTask<HistoryHash> HashAsync(Revision revision = default)
    {
        await CallerThread.LeaveAsync();
        return await ReadAsync(engine => engine.Snapshots.HashOrRefuseAsync(revision.Value));
    }

    /// <inheritdoc cref="StoreEngine.FindRevision"/>
    internal Revision FindRevision(TimeSpan age) => Engine.FindRevision(age);
}
