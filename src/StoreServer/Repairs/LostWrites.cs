using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Log;

namespace Keelson.StoreServer.Repairs;

/// <summary>
/// The folders "lost-writes-TIME" in a member's directory. Each has the member's store from before it gave way to a
/// majority that lacked some of its writes. It may be the last copy of those, so nothing here ever deletes one.
/// </summary>
internal static class LostWrites
{
    public const string NoteName = ReadOnlyStore.LossNoteName;

    private const string Prefix = NoteName + "-";
    private const string AcknowledgedName = "acknowledged";

    /// <summary>A folder gets its real name when it is whole. This one has files that are nowhere else.</summary>
    private const string MovingName = NoteName + ".moving";
    private const string CopyingName = NoteName + ".copying";

    /// <summary>What a copy leaves free, so that the member can begin its new log.</summary>
    private const long SpareBytes = 64 << 20;

    /// <summary>Whether the directory has only a part of a store, until <see cref="MoveAside"/> is repeated.</summary>
    public static bool IsMoveUnfinished(string directory) => Directory.Exists(Path.Combine(directory, MovingName));

    /// <summary>
    /// Leaves a directory with its identity, but without a store. Safe to interrupt and repeat; no store may be open.
    /// </summary>
    /// <param name="logFlag">The value of --wal-dir.</param>
    /// <returns>The folder. With nothing to move, the newest that is not acknowledged, or else an empty text.</returns>
    /// <exception cref="IOException">There is no room for a log from another directory.</exception>
    public static string MoveAside(string directory, string logFlag, string cause)
    {
        using IOwnedDisk data = RealDisk.Open(directory);
        using IOwnedDisk? log = LogDirectory.FindSeparate(directory, logFlag) is { } path ? RealDisk.Open(path) : null;
        string[] far = [.. (log?.List() ?? []).Where(SplitDisk.IsOfLog).Where(IsOfStore)];
        string[] near = [.. data.List().Where(name => IsOfStore(name) && (log is null || !SplitDisk.IsOfLog(name)))];
        if (!IsMoveUnfinished(directory) && !near.Concat(far).Any(DamagedFiles.HasData))
        {
            return ListUnacknowledged(directory) is [.., var newest] ? newest.Folder : "";
        }

        string folder = Path.Combine(directory, MovingName);
        using (IOwnedDisk kept = RealDisk.Open(folder))
        {
            Label(kept, data, cause);
            if (log is not null)
            {
                // The log is usually on another file system, from which a file cannot be renamed.
                RequireRoom(kept, directory, DiskCopy.CountBytes(log, far.Except(kept.List())));
                DiskCopy.Run(log, kept, far);
                Array.ForEach(far, log.Delete);
                log.Sync();
            }

            foreach (string name in near)
            {
                BusyFiles.Retry(
                    () => File.Move(Path.Combine(directory, name), Path.Combine(folder, name), overwrite: true));
            }

            kept.Sync();
            data.Sync();
        }

        return Publish(directory, folder);
    }

    /// <summary>Keeps a copy of a store whose engine has stopped, and returns the folder.</summary>
    /// <exception cref="IOException">There is no room. No part of the copy is left.</exception>
    public static string Copy(IDisk disk, string directory, string cause)
    {
        // The state that is about to be installed is in the same directory, but no root names its files yet.
        HashSet<string> named = [.. RootSlots.Read(disk).SelectMany(static root => root.FileNames())];
        string[] names =
            [.. disk.List().Where(name => RootRecord.MayName(name) ? named.Contains(name) : IsOfStore(name))];
        long bytes = DiskCopy.CountBytes(disk, names);
        string folder = Path.Combine(directory, CopyingName);
        DeleteUnfinishedCopy(folder);
        try
        {
            using (IOwnedDisk kept = RealDisk.Open(folder))
            {
                RequireRoom(kept, directory, bytes);
                Label(kept, disk, cause);
                DiskCopy.Run(disk, kept, names);
            }

            return Publish(directory, folder);
        }
        catch (DiskException exception) when (exception.Error == DiskError.Full)
        {
            throw NoRoom(directory, bytes, "a full disk");
        }
        finally
        {
            DeleteUnfinishedCopy(folder);
        }
    }

    /// <summary>The oldest first. Takes no lock, so a member may run in the directory.</summary>
    public static IReadOnlyList<WriteLoss> ListUnacknowledged(string directory) =>
    [
        .. from folder in ListFolders(directory)
           where !File.Exists(Path.Combine(folder, AcknowledgedName))
           select new WriteLoss(folder, ReadCause(folder)),
    ];

    /// <summary>The full paths of all folders, the oldest first.</summary>
    public static string[] ListFolders(string directory) => Directory.Exists(directory)
        ? [.. Directory.GetDirectories(Path.GetFullPath(directory), Prefix + "*").Order(StringComparer.Ordinal)]
        : [];

    /// <summary>When the writes of a folder were set aside; null if it has no note that says so.</summary>
    public static DateTimeOffset? FindTime(string folder) => NoteFile.Read(folder, NoteName) is [var line, ..]
        && DateTimeOffset.TryParse(line, CultureInfo.InvariantCulture, out DateTimeOffset time) ? time : null;

    /// <summary>The mark is empty, so that it fits on a full disk and counts whoever owns it.</summary>
    public static void Acknowledge(WriteLoss loss)
    {
        File.Open(Path.Combine(loss.Folder, AcknowledgedName), FileMode.CreateNew).Dispose();
        DurableFiles.SyncDirectory(loss.Folder);
    }

    private static bool IsOfStore(string name) => (DamagedFiles.HasData(name) && name != IdentityHeader.FileName)
        || name == CleanShutdownMarker.FileName || LogReach.IsFileName(name);

    private static string ReadCause(string folder)
    {
        try
        {
            return NoteFile.Read(folder, NoteName) is [_, var cause, ..] ? cause : "the note of the cause is missing";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"the note of the cause cannot be read: {exception.Message}";
        }
    }

    /// <summary>A repeated move keeps the first attempt's identity, time and cause.</summary>
    private static void Label(IDisk kept, IDisk source, string cause)
    {
        if (!kept.List().Contains(NoteName))
        {
            DiskCopy.Run(source, kept, source.List().Where(static name => name == IdentityHeader.FileName));
            NoteFile.Write(kept, NoteName, $"{TimeProvider.System.GetUtcNow():s}Z", cause.ReplaceLineEndings(" "));
        }
    }

    private static string Publish(string directory, string unfinished)
    {
        string time = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        string first = Path.Combine(Path.GetFullPath(directory), Prefix + time);
        string folder = first;
        for (int number = 2; Path.Exists(folder); number++)
        {
            folder = $"{first}-{number}";
        }

        BusyFiles.Retry(() => Directory.Move(unfinished, folder));
        DurableFiles.SyncDirectory(directory);
        return folder;
    }

    private static void DeleteUnfinishedCopy(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void RequireRoom(IDisk kept, string directory, long bytes)
    {
        if (bytes > 0 && kept.FreeBytes < bytes + SpareBytes)
        {
            throw NoRoom(directory, bytes, $"{kept.FreeBytes >> 20} MiB");
        }
    }

    private static IOException NoRoom(string directory, long bytes, string found) => new(
        $"this member may have the last copy of some writes: expected {((bytes + SpareBytes) >> 20) + 1} MiB free in "
        + $"{directory} to keep them, found {found}. Make room, and start the member again");
}
