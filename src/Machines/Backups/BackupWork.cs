using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Machines.Backups;

/// <summary>
/// The folder in which a backup is written before it gets its name. It is locked until it is disposed.
/// </summary>
internal sealed class BackupWork : IDisposable
{
    private readonly string _file;
    private readonly string _folder;
    private readonly FileStream _held;

    private BackupWork(string file, string folder, FileStream held) => (_file, _folder, _held) = (file, folder, held);

    public string Store => Path.Combine(_folder, BackupArchive.StoreName);

    public string Archive => Path.Combine(_folder, "backup.tar");

    /// <summary>Removes what a backup that was killed has left. Null if another backup is being written.</summary>
    public static BackupWork? TryBegin(string file)
    {
        string folder = file + SnapshotRestore.PartialSuffix;
        if (MachineDirectory.TryHold(folder) is not { } held)
        {
            return null;
        }

        var work = new BackupWork(file, folder, held);
        work.Clear();
        return work;
    }

    /// <summary>Removes the work of a master's backups that were killed.</summary>
    public static void RemoveKilled(BackupFolder folder)
    {
        foreach (string file in folder.FindTimes(SnapshotRestore.PartialSuffix).Select(folder.PathOf))
        {
            // A backup makes its lock first and removes it last, so a folder without one is somebody else's.
            if (File.Exists(Path.Combine(file + SnapshotRestore.PartialSuffix, MachineDirectory.LockFile)))
            {
                TryBegin(file)?.Dispose();
            }
        }
    }

    /// <summary>Gives the checked <see cref="Archive"/> the backup's name, durably.</summary>
    public void Publish() => DurableFiles.Publish(Archive, _file);

    /// <summary>Deletes only a backup's own files: the folder may have existed before.</summary>
    public void Dispose()
    {
        using (_held)
        {
            Clear();
            File.Delete(_held.Name);
        }

        if (!Directory.EnumerateFileSystemEntries(_folder).Any())
        {
            Directory.Delete(_folder);
        }
    }

    /// <summary>Earlier releases gave the store's download a suffix until it was complete.</summary>
    private void Clear() =>
        Array.ForEach([Archive, .. Directory.GetFiles(_folder, $"{BackupArchive.StoreName}*")], File.Delete);
}
