namespace Keelson.Store.History;

/// <summary>Sizes of the history. The defaults are for production; tests use tiny ones.</summary>
internal sealed record HistoryOptions
{
    /// <summary>
    /// The maximum of frame bytes in a segment. A larger frame gets a segment of its own. At most 1 GiB.
    /// </summary>
    public int SegmentBytesMax { get; init; } = 64 << 20;

    /// <summary>Bytes of one chunk of the memory tail.</summary>
    public int ChunkBytes { get; init; } = 1 << 20;

    /// <summary>Bytes of the memory tail that are kept after a checkpoint has written them.</summary>
    public long TailBytesMax { get; init; } = 64L << 20;

    /// <summary>Bytes of blocks from disk that are cached.</summary>
    public long CacheBytesMax { get; init; } = 32L << 20;

    /// <summary>
    /// The minimum distance in bytes between two entries of a plain segment's sparse index. It is part of the format.
    /// </summary>
    public int IndexStrideBytes { get; init; } = 4 << 10;

    /// <summary>
    /// The bytes of frames in a block of a compressed segment, unless one change is larger. Smaller blocks are read
    /// faster, and larger ones take less disk.
    /// </summary>
    public int CompressedBlockBytes { get; init; } = 2 << 10;

    /// <summary>The bytes of frames from which a segment's dictionary is trained.</summary>
    public int SampleBytes { get; init; } = 256 << 10;

    /// <summary>The largest write handed out by a checkpoint or a reclaim.</summary>
    public int WriteBytesMax { get; init; } = 1 << 20;

    /// <summary>Bytes that a sequential reader fetches with one read.</summary>
    public int ReadAheadBytes { get; init; } = 64 << 10;

    /// <summary>The number of segment files kept open for reading.</summary>
    public int OpenFilesMax { get; init; } = 512;
}
