using Keelson.Base;
using Keelson.Store.CatchUp;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store;

/// <summary>
/// Sizes that no user needs to set. Tests make them tiny, so that a run of seconds includes many checkpoints and
/// reclaims.
/// </summary>
internal sealed record EngineTuning
{
    public static readonly EngineTuning Default = new();

    /// <summary>
    /// The maximum size of a batch of several requests. A log segment must have room for a whole batch.
    /// </summary>
    public int BatchBytesMax { get; init; } = BatchLayout.BatchBytesMax;

    /// <summary>The number of requests after which a checkpoint is due. A start may have to replay that many.</summary>
    public long CheckpointRequests { get; init; } = 100_000;

    /// <summary>The number of bytes written to the revision history after which a checkpoint is due.</summary>
    public long CheckpointBytes { get; init; } = 64L << 20;

    /// <summary>Fewer bytes of changed leaves never delay writes, however small the tree's cache is.</summary>
    public long LeafBytesDueMin { get; init; } = 8L << 20;

    /// <summary>The size of a new log's first segments in bytes. Later ones are larger.</summary>
    public int FirstLogSegmentBytes { get; init; } = LogOptions.FirstSegmentBytesDefault;

    /// <summary>The size in bytes up to which log segments grow with use.</summary>
    public int GrownLogSegmentBytes { get; init; } = LogOptions.SegmentBytesMax;

    /// <summary>How much of a large log segment is prewritten at a time while the log is in no hurry.</summary>
    public int PrewriteStepBytes { get; init; } = 256 << 10;

    /// <summary>An embedded store keeps a log of up to this many bytes when it stops.</summary>
    public long KeptLogBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The number of log segments of the maximum size at which a checkpoint is due. Requests that come one at a time
    /// fill log blocks long before they reach the other limits, and each start after a crash begins a new segment.
    /// </summary>
    public int LogSegmentsDue { get; init; } = 4;

    /// <summary>
    /// A request with this many keys does not block others: its deletions are written later, and its results are read
    /// later.
    /// </summary>
    public int LargeRequestKeys { get; init; } = 10_000;

    /// <summary>The number of versions of a large deletion that are written between two batches.</summary>
    public int DeletionStepVersions { get; init; } = 1000;

    /// <summary>The size of a history segment in bytes.</summary>
    public int HistorySegmentBytes { get; init; } = 64 << 20;

    /// <summary>The size of a chunk of the revision history's memory tail in bytes.</summary>
    public int HistoryChunkBytes { get; init; } = 1 << 20;

    /// <inheritdoc cref="History.HistoryOptions.SampleBytes"/>
    public int HistorySampleBytes { get; init; } = 256 << 10;

    /// <summary>
    /// Whether a store may begin to compress its history. False while a guard may bring back a program that cannot read
    /// it. A store that has begun does not ask again.
    /// </summary>
    public Func<bool> MayCompress { get; init; } = static () => true;

    /// <summary>
    /// Whether an empty store compresses at once. One that joins a cluster does not, because that may be in an upgrade.
    /// </summary>
    public bool CompressesWhenEmpty { get; init; } = true;

    /// <summary>
    /// How long a store with a plain history stays open before it begins to compress: as long as an upgrade is watched.
    /// </summary>
    public TimeSpan CompressionDelay { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The size above which a leaf of the tree is split. An inner page may be twice as large.</summary>
    public int PageSplitBytes { get; init; } = 2048;

    /// <inheritdoc cref="PageStoreOptions.PatchShare"/>
    public double? LeafPatchShare { get; init; }

    /// <inheritdoc cref="PageStoreOptions.ChainLengthMax"/>
    public int ParentRecordsMax { get; init; } = ParentRecord.ChainLengthMax;

    /// <summary>The size of a tree segment in bytes.</summary>
    public int TreeSegmentBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The maximum number of page bytes that a checkpoint writes at once, so that log writes do not wait longer.
    /// </summary>
    public int TreePieceBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The minimum size of a sparse tree segment (one with much garbage) for its live pages to be worth moving.
    /// </summary>
    public long SparseTreeSegmentBytesMin { get; init; } = 4L << 20;

    /// <summary>
    /// The minimum of free disk space that only deletions, compactions, alarms and checkpoints may use. The reserve is
    /// larger if two history segments and twice the last checkpoint are larger.
    /// </summary>
    public long DiskReserveBytesMin { get; init; } = 256L << 20;

    /// <summary>
    /// The maximum size of a response to a write. A larger response is dropped, but the write takes place. A gRPC
    /// message has at most 2 GiB.
    /// </summary>
    public int ResponseBytesMax { get; init; } = Array.MaxLength;

    /// <summary>
    /// The number of changes that a store applies at once when it loads a backup or the state of another member.
    /// </summary>
    public int PortionChanges { get; init; } = 10_000;

    /// <summary>
    /// The number of bytes that a store applies at once when it loads a backup or the state of another member.
    /// </summary>
    public long PortionBytes { get; init; } = 8L << 20;

    /// <summary>The memory in which such a load sorts its keys, unless the tree's cache is smaller.</summary>
    public long SortedBytesMax { get; init; } = 32L << 20;

    /// <summary>
    /// The size at which a piece of a state transfer is complete. A larger frame is a piece of its own.
    /// </summary>
    public int StatePieceBytes { get; init; } = 1 << 20;

    /// <summary>How often maintenance checks for work without being woken.</summary>
    public TimeSpan MaintenanceInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long requests wait for a full disk before they are refused; null where callers have a timeout of their own.
    /// </summary>
    public TimeSpan? FullDiskWait { get; init; }

    /// <summary>
    /// Leases stop ageing once a write has waited for this long and nothing was applied, since their renewals wait too.
    /// Null where a test sets the clock, whose every jump would look like that.
    /// </summary>
    public long? LeaseStallMilliseconds { get; init; }

    /// <summary>Whether maintenance waits for the next write after it has found nothing to do.</summary>
    public bool SleepsWhenIdle { get; init; }

    /// <summary>
    /// Whether slow writes get small checkpoints and leave little history in memory, and caches drop what is not read.
    /// </summary>
    public bool ShrinksWhenSlow { get; init; }

    /// <summary>For a store whose clock runs by itself.</summary>
    public EngineTuning ForRealTime() => this with { LeaseStallMilliseconds = 500 };

    /// <summary>For a member whose files take memory, beside many others in its process.</summary>
    public EngineTuning ForMemory() => this with
    {
        MayCompress = static () => false,
        FirstLogSegmentBytes = LogOptions.SegmentBytesMin,
        GrownLogSegmentBytes = 4 << 20,
    };

    /// <summary>For a member with a disk. It fails fast once its log is full, so that clients try another.</summary>
    public EngineTuning ForMember() => ForRealTime() with
    {
        FullDiskWait = FullDiskWait ?? TimeSpan.FromSeconds(1),
        ShrinksWhenSlow = true,
    };

    /// <summary>
    /// Tuning for an embedded store. It is often small, and with larger log segments the preallocated one would be its
    /// largest file. Its callers have no timeout.
    /// </summary>
    public EngineTuning ForEmbedded() => this with
    {
        SleepsWhenIdle = true,
        GrownLogSegmentBytes = 4 << 20,
        FullDiskWait = FullDiskWait ?? TimeSpan.FromSeconds(3),
    };

    /// <exception cref="InvariantException">A size is invalid.</exception>
    public void Check() => Invariant.Require(
        CheckpointRequests > 0
        && CheckpointBytes > 0
        && PrewriteStepBytes > 0
        && LogSegmentsDue > 1
        && DiskReserveBytesMin >= 0
        && ResponseBytesMax > 0
        && LargeRequestKeys > 0
        && DeletionStepVersions > 0
        && HistorySampleBytes >= History.DictionarySample.Pieces
        && PortionChanges > 0
        && PortionBytes > 0
        && StatePieceBytes > StatePieceLayout.HeaderBytes
        && MaintenanceInterval > TimeSpan.Zero);
}
