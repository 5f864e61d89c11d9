using Keelson.Base.Seams;

namespace Keelson.Store.Log;

/// <summary>
/// The file "log-end", written at a clean stop. It holds the header of the record that would have come next. If the log
/// ends there, recovery need not search the next hundred megabytes for later records. If it ends earlier, durable
/// records are missing.
/// </summary>
/// <remarks>
/// It is valid until something is written: the file is durably removed before that. A torn file is not a valid header.
/// </remarks>
internal static class CleanShutdownMarker
{
    public const string FileName = "log-end";

    /// <summary>
    /// Writes the file and makes it durable. Nothing may be written to the log afterwards. A file from an earlier stop
    /// is still valid, since nothing was written after it.
    /// </summary>
    public static void Write(IDisk disk, LogAppender log)
    {
        if (log.SegmentsInUse == 0 || IsIn(disk))
        {
            return;
        }

        var bytes = new byte[LogFormat.HeaderBytes];
        log.NextHeader.WriteTo(bytes);
        using (IDiskFile file = disk.Open(FileName, DiskOpenMode.New))
        {
            file.Write(0, bytes);
            file.Sync();
        }

        disk.Sync();
    }

    /// <summary>The header in the file; null if there is no file or it is damaged.</summary>
    /// <exception cref="StoreVersionException">A newer program stopped last.</exception>
    public static LogRecordHeader? TryRead(IDisk disk)
    {
        if (!IsIn(disk))
        {
            return null;
        }

        using IDiskFile file = disk.Open(FileName, DiskOpenMode.Existing);
        var bytes = new byte[LogFormat.HeaderBytes];
        int read = file.Read(0, bytes);
        bool isKnown = LogRecordHeader.TryRead(bytes.AsSpan(0, read), out LogRecordHeader header);
        return FileFormat.Log.Reads(header.Version, FileName) && isKnown && header.Kind == LogRecordKind.Watermark
            ? header
            : null;
    }

    /// <summary>Removes the file durably. Called before anything is written to the log or a root.</summary>
    public static void Delete(IDisk disk)
    {
        if (IsIn(disk))
        {
            disk.Delete(FileName);
            disk.Sync();
        }
    }

    // Avoids LINQ, which a short-lived program would have to load just for this.
    private static bool IsIn(IDisk disk)
    {
        foreach (string name in disk.List())
        {
            if (name == FileName)
            {
                return true;
            }
        }

        return false;
    }
}
