using Keelson.Base;

namespace Keelson.Store.Log;

internal sealed record LogOptions
{
    /// <summary>Every write begins a new block.</summary>
    public const int BlockBytes = 4096;

    /// <summary>The maximum number of writes beyond the durable prefix.</summary>
    public const int WritesInFlightMax = 4;

    /// <summary>A write of this size takes no further record. A larger record is written alone.</summary>
    public const int WriteBytesMax = 1 << 20;

    public const int SegmentBytesMin = 4 * BlockBytes;
    public const int SegmentBytesMax = 1 << 30;

    public const int FirstSegmentBytesDefault = 256 << 10;

    /// <summary>The most that a start prewrites if no segment is ready, since the first write waits for it.</summary>
    public const int StartSegmentBytesMax = 4 << 20;

    /// <summary>The smallest sector size of any disk.</summary>
    public const int SectorBytesMin = 512;

    /// <summary>
    /// A write ends at a sector boundary. No other write uses its last block, so a device that rewrites larger sectors
    /// cannot damage another write. The whole block is not written, since it would be mostly padding when there are few
    /// clients.
    /// </summary>
    public int SectorBytes { get; init; } = SectorBytesMin;

    /// <summary>The maximum size of a segment file, a multiple of <see cref="BlockBytes"/>.</summary>
    public int SegmentBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The size of a new log's first segments. They double while they fill quickly, up to
    /// <see cref="SegmentBytes"/>: a small store stays small, and its first write does not wait for a large file.
    /// </summary>
    public int FirstSegmentBytes
    {
        get => Math.Min(SegmentBytes, field);
        init;
    } = FirstSegmentBytesDefault;

    /// <summary>The size up to which segments grow with use. Only a larger record gets a larger one.</summary>
    public int GrownSegmentBytes
    {
        get => Math.Min(SegmentBytes, field);
        init;
    } = SegmentBytesMax;

    /// <summary>The largest payload: it fills a segment of the maximum size after the start record.</summary>
    public int PayloadBytesMax => SegmentBytes - BlockBytes - LogFormat.HeaderBytes;

    public void Check()
    {
        Invariant.Require(SegmentBytes is >= SegmentBytesMin and <= SegmentBytesMax);
        Invariant.Require(SegmentBytes % BlockBytes == 0);
        Invariant.Require(FirstSegmentBytes >= SegmentBytesMin && FirstSegmentBytes % BlockBytes == 0);
        Invariant.Require(SectorBytes is >= SectorBytesMin and <= BlockBytes && int.IsPow2(SectorBytes));
    }
}
