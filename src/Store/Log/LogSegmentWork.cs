using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.Log;

/// <summary>
/// A task on segment files for a thread that may block. Run it there, then pass it to
/// <see cref="LogAppender.CompleteSegmentWork"/>. A failure stops the node, as every failed write does.
/// </summary>
internal sealed record LogSegmentWork(LogSegmentWorkKind Kind, long Number, long Source, int SegmentBytes)
{
    /// <summary>
    /// The size of each write, so that log writes do not wait for a whole segment, and the processor's cache holds it.
    /// After a block of 128 KiB was freed, glibc keeps more memory than before (mallopt(3), M_MMAP_THRESHOLD).
    /// </summary>
    private const int ChunkBytes = 64 << 10;

    public string Name => LogSegmentName.Of(Number);

    /// <summary>
    /// Whether this process has no other segment to write to. It may then use the disk reserve; otherwise not even a
    /// deletion could free space.
    /// </summary>
    public bool IsFirst { get; init; }

    /// <summary>How much of a prewritten segment <see cref="FillTo"/> has written.</summary>
    public int FilledBytes { get; init; }

    /// <summary>
    /// Returns when the result is durable. It may be interrupted anywhere and run again after a restart, and also after
    /// a prewritten segment found no space on the disk.
    /// </summary>
    public void Run(IDisk disk)
    {
        if (Kind == LogSegmentWorkKind.Prewrite)
        {
            FillTo(disk, SegmentBytes);
        }

        CleanShutdownMarker.Delete(disk);
        switch (Kind)
        {
            case LogSegmentWorkKind.Prewrite:
                disk.Rename(LogSegmentName.OfPrewrite(Number), Name);
                break;
            case LogSegmentWorkKind.Recycle:
                RestoreSize(disk);
                // The old records name their old segment, so they are not valid under the new name.
                disk.Rename(LogSegmentName.Of(Source), Name);
                break;
            default:
                disk.Delete(LogSegmentName.Of(Source));
                break;
        }

        // The name must be durable before the first record, or acknowledged records could be lost with it (etcd issues
        // 6368, 6378).
        disk.Sync();
    }

    /// <summary>Prewrites a part and returns the work that is left. On a full disk, the file is removed.</summary>
    public LogSegmentWork FillTo(IDisk disk, int end)
    {
        string name = LogSegmentName.OfPrewrite(Number);
        using IDiskFile file = disk.Open(name, FilledBytes == 0 ? DiskOpenMode.New : DiskOpenMode.Existing);
        try
        {
            Fill(file, end);
            return this with { FilledBytes = end };
        }
        catch (DiskException exception) when (exception.Error == DiskError.Full)
        {
            disk.Delete(name);
            throw;
        }
    }

    /// <summary>Nobody reads a free segment, so one that was shortened would begin its next use as damage.</summary>
    private void RestoreSize(IDisk disk)
    {
        using IDiskFile file = disk.Open(LogSegmentName.Of(Source), DiskOpenMode.Existing);
        if (file.Length < SegmentBytes)
        {
            Fill(file, SegmentBytes);
        }
    }

    private void Fill(IDiskFile file, int end)
    {
        NativeBlock chunk = NativeBlock.AllocateAligned(Math.Min(ChunkBytes, SegmentBytes), LogOptions.BlockBytes);
        try
        {
            LogPattern.Fill(chunk.Span, Number);
            for (int offset = FilledBytes; offset < end; offset += chunk.Length)
            {
                int length = Math.Min(chunk.Length, end - offset);
                file.WriteUncached(offset, chunk.Span[..length]);
            }
        }
        finally
        {
            chunk.FreeAligned();
        }

        if (end == SegmentBytes)
        {
            file.Sync();
        }
    }
}
