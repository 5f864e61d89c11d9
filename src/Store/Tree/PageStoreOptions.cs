using Keelson.Base;

namespace Keelson.Store.Tree;

/// <summary>Sizes of a page store. The defaults are for production; tests use tiny pages.</summary>
internal sealed record PageStoreOptions
{
    /// <summary>Smaller pages could not hold two entries of ordinary size.</summary>
    public const int SplitBytesMin = 96;

    /// <summary>Leaf slots address cells with 16 bits, so pages must stay below 64 KiB until they split.</summary>
    public const int SplitBytesMax = 16 * 1024;

    private const int InnerPageFactor = 2;

    /// <summary>
    /// A leaf is split when its header, cells and slots exceed this. Its common prefix does not count.
    /// </summary>
    /// <remarks>
    /// A key with many versions fills a leaf of its own, which every batch that updates the key copies and every
    /// checkpoint writes. Compared with 4 KiB, 2 KiB halves both costs and takes a twentieth more memory.
    /// </remarks>
    public int SplitBytes { get; init; } = 2048;

    /// <summary>Above this many bytes of pages in memory, clean leaves are evicted.</summary>
    public long ResidentBytesMax { get; init; } = 256L * 1024 * 1024;

    /// <summary>A page that would make a segment file longer than this begins a new one.</summary>
    public long SegmentBytesMax { get; init; } = 64L * 1024 * 1024;

    /// <summary>The number of the first segment file, unless the root record names higher ones.</summary>
    public int FirstSegment { get; init; } = 1;

    /// <summary>
    /// The number of segment files kept open for reading. Opening one again costs far less than reading a page from
    /// disk.
    /// </summary>
    public int OpenFilesMax { get; init; } = 64;

    /// <summary>The most bytes that a checkpoint writes at once, so that it does not delay log writes.</summary>
    public int PieceBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// The most pages that a checkpoint visits for one piece, so that a walk over clean pages does not delay the host's
    /// other work. A full piece of ordinary pages takes a quarter of them.
    /// </summary>
    public int PieceVisitsMax { get; init; } = 2048;

    /// <summary>The share of a leaf that its patch may take; null to choose it by the size of the trees.</summary>
    public double? PatchShare { get; init; }

    /// <summary>After this many records, a parent of patched leaves begins a new chain.</summary>
    public int ChainLengthMax { get; init; } = ParentRecord.ChainLengthMax;

    /// <summary>
    /// Whether memory is overwritten before it is freed, so that a test fails when a reader uses a page too late.
    /// </summary>
    public bool PoisonFreed { get; init; }

    /// <summary>
    /// The split limit for a page of any level. Inner pages are few, and larger ones make the tree lower.
    /// </summary>
    public int SplitBytesOf(int level) => level == 0 ? SplitBytes : InnerPageFactor * SplitBytes;

    public void Validate()
    {
        Invariant.Require(SplitBytes is >= SplitBytesMin and <= SplitBytesMax);
        Invariant.Require(ResidentBytesMax > 0 && PieceBytesMax > 0 && PieceVisitsMax > 0);
        Invariant.Require(OpenFilesMax > 0 && FirstSegment > 0);
        Invariant.Require(PatchShare is null or (>= 0 and <= 1));
        Invariant.Require(ChainLengthMax is > 0 and <= ParentRecord.ChainLengthMax);
        Invariant.Require(SegmentBytesMax is > 0 and <= uint.MaxValue);
    }
}
