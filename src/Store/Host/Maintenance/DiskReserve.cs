using Keelson.Store.Host.Order;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Disk space that writes must leave free, so that deletions, compactions, alarms and the following checkpoints still
/// fit. The reserve is a calculation, not a file.
/// </summary>
/// <remarks>
/// The maintenance thread measures the disk. Between measurements, the bytes recorded since are subtracted. Data that
/// is only in memory counts as if it were on disk, since the next checkpoint writes it.
/// </remarks>
internal sealed class DiskReserve
{
    private const int SegmentsKept = 2;
    private const int CheckpointsKept = 2;

    /// <summary>An upper bound for frame headers, indexes and addresses, as a fraction of the data.</summary>
    private const int OverheadDivisor = 4;

    /// <summary>A root and its tables.</summary>
    private const long RootBytes = 64 << 10;

    private readonly StoreParts _parts;
    private volatile SpaceReading _measured;

    public DiskReserve(StoreParts parts)
    {
        _parts = parts;
        _measured = new SpaceReading(0, 0, 0, 0, 0);
        Measure(checkpointBytes: 0);
    }

    /// <summary>The estimated size of a checkpoint that starts now. Any thread.</summary>
    public long CheckpointBytes
    {
        get
        {
            SpaceReading last = _measured;
            long recorded = last.HistoryBytes + _parts.Machine.RecordedBytes - last.RecordedBytes;
            // During a checkpoint, pages become clean before the disk is measured again.
            long pages = Math.Max(last.DirtyBytes, _parts.Pages.DirtyBytes);
            // A parent that begins a new chain of records writes all its patches again.
            return WithOverhead(recorded + pages + _parts.Pages.PatchBytes) + RootBytes;
        }
    }

    /// <summary>The most that a checkpoint writes for so many bytes of changes and pages.</summary>
    public static long WithOverhead(long bytes) => bytes + (bytes / OverheadDivisor);

    /// <summary>True when this many more bytes fit without using the reserve. Any thread.</summary>
    public bool HasSpace(long bytes) => AvailableBytes >= bytes;

    /// <summary>
    /// True when so little space is left that garbage should be reclaimed immediately: less than twice the reserve. Any
    /// thread.
    /// </summary>
    public bool IsLow => AvailableBytes < _measured.ReserveBytes;

    /// <summary>Bytes that still fit above the reserve; negative when the reserve is in use.</summary>
    public long AvailableBytes
    {
        get
        {
            SpaceReading last = _measured;
            return last.FreeBytes - last.ReserveBytes - CheckpointBytes;
        }
    }

    /// <summary>Free bytes at the last measurement. Any thread.</summary>
    public long FreeBytes => _measured.FreeBytes;

    /// <summary>True when this many bytes fit right now, next to a checkpoint. Maintenance thread.</summary>
    public bool Fits(long bytes) => _parts.Disk.FreeBytes - CheckpointBytes >= bytes;

    /// <summary>
    /// True when no checkpoint fits. The commit loop asks, and it sends the heartbeats, so a disk that had room at the
    /// last measurement is not called: it may be stalled.
    /// </summary>
    public bool IsUsedUp() => FreeBytes < CheckpointBytes && !Fits(0);

    /// <summary>Measures the disk. Maintenance thread, not during a checkpoint.</summary>
    /// <param name="checkpointBytes">What the last checkpoint wrote.</param>
    public void Measure(long checkpointBytes)
    {
        EngineTuning tuning = _parts.Tuning;
        long reserve = (SegmentsKept * (long)tuning.HistorySegmentBytes) + (CheckpointsKept * checkpointBytes);
        // The recorded bytes are read first, so that they are not newer than the measurement.
        long recorded = _parts.Machine.RecordedBytes;
        _measured = new SpaceReading(
            _parts.Disk.FreeBytes,
            Math.Max(reserve, tuning.DiskReserveBytesMin),
            recorded,
            _parts.History.UnwrittenBytes,
            _parts.Pages.DirtyBytes);
    }

    private sealed record SpaceReading(
        long FreeBytes, long ReserveBytes, long RecordedBytes, long HistoryBytes, long DirtyBytes);
}
