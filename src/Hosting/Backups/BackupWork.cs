using Keelson.Hosting.Machines;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Hosting.Backups;

/// <summary>
/// The folder in which a backup is written before it gets its name. It is locked until it is disposed.
/// </summary>
internal sealed class BackupWork : IDisposable
{
    private readonly string _folder;
    private readonly FileStream _held;

    private BackupWork(string folder, FileStream held) => (_folder, _held) = (folder, held);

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

        var work = new BackupWork(folder, held);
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

    /// <summary>The store's download has a suffix until it is complete.</summary>
    private void Clear() =>
        Array.ForEach([Archive, .. Directory.GetFiles(_folder, $"{BackupArchive.StoreName}*")], File.Delete);
}
