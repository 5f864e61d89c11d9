namespace Keelson.Store.Host.Disk;

/// <summary>Finds a store's log, which may have a directory of its own, and moves it there and back.</summary>
internal static class LogDirectory
{
    /// <summary>Opens a store's directory together with that of its log.</summary>
    /// <exception cref="IOException">The log is not where it was, or belongs to another directory.</exception>
    public static IOwnedDisk Open(string directory, Func<string, IOwnedDisk>? open = null)
    {
        open ??= RealDisk.Open;
        IOwnedDisk data = open(directory);
        try
        {
            LogLink link = LogLink.Read(directory, LogLink.InData);
            return link.Id.Length == 0
                ? data
                : new SplitDisk(data, open(Follow(Full(directory), link)));
        }
        catch
        {
            data.Dispose();
            throw;
        }
    }

    /// <summary>
    /// The log directory that --wal-dir asks for. A path inside etcd's folder "member" is ignored, because that folder
    /// may be deleted.
    /// </summary>
    public static string Wanted(string directory, string flag)
    {
        char separator = Path.DirectorySeparatorChar;
        string ofEtcd = Path.Combine(Full(directory), "member") + separator;
        return flag.Length > 0 && (Full(flag) + separator).StartsWith(ofEtcd, StringComparison.Ordinal) ? "" : flag;
    }

    /// <summary>
    /// Whether the log will have its own directory after it is moved to the requested location. Changes nothing.
    /// </summary>
    /// <param name="wanted">The log's directory; empty to leave it where it is.</param>
    /// <exception cref="IOException">The log cannot be there.</exception>
    public static bool WillBeSeparate(string directory, string wanted)
    {
        LogLink link = LogLink.Read(directory, LogLink.InData);
        if (wanted.Length == 0)
        {
            return link.Id.Length > 0;
        }

        if (!IsAt(link, wanted))
        {
            if (link.Id.Length != 0)
            {
                Follow(Full(directory), link);
            }

            RequireFree(Full(directory), link, Full(wanted));
        }

        return Full(wanted) != Full(directory);
    }

    /// <summary>Puts the log at the requested location. Safe to interrupt and repeat; no store may be open.</summary>
    /// <returns>Whether the log was somewhere else.</returns>
    /// <exception cref="IOException">The log cannot be there.</exception>
    public static bool Move(string directory, string wanted)
    {
        (directory, wanted) = (Full(directory), Full(wanted));
        using IOwnedDisk data = RealDisk.Open(directory);
        bool isSeparate = WillBeSeparate(directory, wanted);
        LogLink link = LogLink.Read(directory, LogLink.InData);
        if (!isSeparate)
        {
            return link.Id.Length > 0 && MoveBack(data, link);
        }

        using IOwnedDisk target = RealDisk.Open(wanted);
        bool isThere = IsAt(link, wanted);
        string id = isThere ? link.Id : CopyOut(data, directory, link, target);
        // Either directory may have been mounted at another path since.
        WriteIfChanged(target, wanted, LogLink.InLog, new LogLink(id, directory, ""));
        WriteIfChanged(data, directory, LogLink.InData, new LogLink(id, wanted, ""));
        DeleteLog(data);
        if (!isThere && link.Id.Length > 0)
        {
            using IOwnedDisk former = RealDisk.Open(link.Other);
            Clear(former);
        }

        return !isThere;
    }

    /// <summary>Whether the log had a directory of its own, and neither that nor the requested one has a log.</summary>
    public static bool IsLost(string directory, string wanted) =>
        LogLink.Read(directory, LogLink.InData) is { Id.Length: > 0 } link
        && LogLink.Read(link.Other, LogLink.InLog).Id.Length == 0
        && (wanted.Length == 0 || LogLink.Read(wanted, LogLink.InLog).Id.Length == 0);

    /// <summary>
    /// Whether the requested directory has the log of this data directory, which knows nothing of it.
    /// </summary>
    public static bool IsOrphan(string directory, string wanted) => wanted.Length > 0
        && LogLink.Read(directory, LogLink.InData) == LogLink.None
        && LogLink.Read(wanted, LogLink.InLog).Other == Full(directory);

    /// <summary>
    /// Whether data and log point to each other, but are from different members: one of the two volumes was missing
    /// when the member was replaced, and is back.
    /// </summary>
    public static bool IsMismatched(string directory, string wanted) =>
        LogLink.Read(directory, LogLink.InData) is { Id.Length: > 0 } link
        && (wanted.Length == 0 || Full(wanted) == link.Other)
        && LogLink.Read(link.Other, LogLink.InLog) is var back && back.Other == Full(directory) && back.Id != link.Id;

    /// <summary>
    /// Sets a separate log aside for a member that begins anew, and drops a link of which one end is gone. A log that
    /// was written for another data directory stays.
    /// </summary>
    public static void Abandon(IOwnedDisk data, string directory, string wanted)
    {
        if (IsMismatched(directory, wanted))
        {
            using IOwnedDisk log = RealDisk.Open(LogLink.Read(directory, LogLink.InData).Other);
            DamagedFiles.SetAllAside(log);
            NoteFile.Delete(log, LogLink.InLog);
        }

        if (IsLost(directory, wanted))
        {
            NoteFile.Delete(data, LogLink.InData);
        }
        else if (FindSeparate(directory, wanted) is { } separate)
        {
            using IOwnedDisk log = RealDisk.Open(separate);
            DamagedFiles.SetAllAside(log);
            if (IsOrphan(directory, wanted))
            {
                NoteFile.Delete(log, LogLink.InLog);
            }
        }
    }

    /// <summary>Where the log is; null if it is beside the data, or lost.</summary>
    /// <exception cref="IOException">The log belongs to another directory.</exception>
    public static string? FindSeparate(string directory, string wanted)
    {
        LogLink link = LogLink.Read(directory, LogLink.InData);
        if (IsOrphan(directory, wanted) || (wanted.Length > 0 && IsAt(link, wanted)))
        {
            return wanted;
        }

        return link.Id.Length == 0 || IsLost(directory, wanted) || IsMismatched(directory, wanted)
            ? null
            : Follow(Full(directory), link);
    }

    private static string CopyOut(IOwnedDisk data, string directory, LogLink link, IOwnedDisk target)
    {
        string id = link.NextId.Length > 0 ? link.NextId : $"{Guid.NewGuid():N}";
        (link with { NextId = id }).Write(data, LogLink.InData);
        new LogLink(id, directory, "").Write(target, LogLink.InLog);
        using IOwnedDisk? former = link.Id.Length > 0 ? RealDisk.Open(link.Other) : null;
        Copy(former ?? data, target);
        return id;
    }

    private static bool MoveBack(IOwnedDisk data, LogLink link)
    {
        using IOwnedDisk former = RealDisk.Open(link.Other);
        Copy(former, data);
        data.Delete(LogLink.InData);
        data.Sync();
        Clear(former);
        return true;
    }

    /// <summary>Compares only the id: the path in the link may be that of an earlier mount.</summary>
    private static bool IsAt(LogLink link, string wanted) =>
        link.Id.Length > 0 && LogLink.Read(wanted, LogLink.InLog).Id == link.Id;

    private static string Follow(string directory, LogLink link)
    {
        LogLink back = LogLink.Read(link.Other, LogLink.InLog);
        if (back.Id != link.Id)
        {
            throw new IOException(
                $"expected the log of {directory} in {link.Other}, found "
                + (back.Id.Length == 0 ? "none" : $"another one, of {back.Other}")
                + ": mount its disk, or say with --wal-dir where it is now. If it is lost, replace the member or "
                + "restore a backup");
        }

        // A copy of a data directory would write into the log of the original.
        return back.Other == directory ? link.Other : throw new IOException(
            $"the log in {link.Other} belongs to {back.Other}, not to {directory}: if that has moved, start the server "
            + $"with --wal-dir {link.Other}; a copy needs a copy of the log, too");
    }

    private static void RequireFree(string directory, LogLink link, string wanted)
    {
        if (wanted == directory || !Directory.Exists(wanted))
        {
            return;
        }

        LogLink back = LogLink.Read(wanted, LogLink.InLog);
        bool isFree = back.Id.Length > 0
            ? back.Id == link.NextId
            : !Directory.EnumerateFiles(wanted).Any(static file => SplitDisk.IsOfLog(Path.GetFileName(file)));
        if (!isFree)
        {
            throw new IOException(
                $"expected the log of {directory} or none in {wanted}, found another one"
                + (back.Id.Length > 0 ? $", written for {back.Other}" : "")
                + ": give each store its own --wal-dir, or empty this one if its data is gone for good");
        }
    }

    private static void Copy(IOwnedDisk source, IOwnedDisk target)
    {
        DeleteLog(target);
        DiskCopy.Run(source, target, source.List().Where(SplitDisk.IsOfLog));
    }

    private static void WriteIfChanged(IOwnedDisk disk, string directory, string name, LogLink link)
    {
        if (LogLink.Read(directory, name) != link)
        {
            link.Write(disk, name);
        }
    }

    private static void Clear(IOwnedDisk former)
    {
        DeleteLog(former);
        former.Delete(LogLink.InLog);
    }

    private static void DeleteLog(IOwnedDisk disk)
    {
        foreach (string name in disk.List().Where(SplitDisk.IsOfLog))
        {
            disk.Delete(name);
        }
    }

    private static string Full(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
