using System.Buffers.Binary;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Store.History;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Checkpoint;

/// <summary>
/// The content of one root slot: the replicated state at one applied index, and this member's tables of segment files.
/// A slot with a wrong checksum is ignored.
/// </summary>
internal sealed record RootRecord
{
    private const int PatchesVersion = 2;
    private const int CompressionVersion = 3;

    /// <summary>The number of the checkpoint. Of two valid slots, the one with the higher number is used.</summary>
    public required long Sequence { get; init; }

    /// <summary>
    /// How often this member's whole state was replaced by one from another member. Roots of different lineages belong
    /// to different logs, so an older one is no substitute for a newer one.
    /// </summary>
    public int Lineage { get; init; }

    /// <summary>Whether the trees may have patched leaves. Without them, older programs can read the root.</summary>
    public bool HasPatches { get; init; }

    /// <summary>Whether the store compresses its history. It then does so for good.</summary>
    public bool IsCompressing { get; init; }

    /// <summary>The replicated metadata. Its tree roots are empty until <see cref="OpenTrees"/> has run.</summary>
    public required StoreState State { get; init; }

    /// <summary>Keys, leases, lease keys, lease deadlines, settings.</summary>
    public required SavedTree[] Trees { get; init; }

    /// <summary>The encoded <see cref="HistoryState"/>.</summary>
    public required ReadOnlyMemory<byte> History { get; init; }

    /// <summary>The encoded table of tree segments.</summary>
    public required ReadOnlyMemory<byte> TreeSegments { get; init; }

    public byte[] Encode()
    {
        Invariant.Require(Trees.Length == RootLayout.TreeCount);
        int bodyLength = RootLayout.BodyFixedBytes + History.Length + TreeSegments.Length;
        Invariant.Require(bodyLength <= RootLayout.BodyBytesMax);
        var bytes = new byte[RootLayout.HeaderBytes + bodyLength];
        Span<byte> body = bytes.AsSpan(RootLayout.HeaderBytes);
        WriteState(body);
        WriteTrees(body);
        History.Span.CopyTo(body[RootLayout.BodyFixedBytes..]);
        TreeSegments.Span.CopyTo(body[(RootLayout.BodyFixedBytes + History.Length)..]);
        WriteHeader(bytes, body);
        return bytes;
    }

    /// <summary>Reads a slot; null when it holds no whole root. Never throws on damage.</summary>
    public static RootRecord? TryDecode(ReadOnlyMemory<byte> slot)
    {
        if (!TryReadBody(slot.Span, out int version, out long sequence, out int bodyLength))
        {
            return null;
        }

        ReadOnlyMemory<byte> body = slot.Slice(RootLayout.HeaderBytes, bodyLength);
        ReadOnlySpan<byte> span = body.Span;
        int historyLength = BinaryPrimitives.ReadInt32LittleEndian(span[RootLayout.HistoryLengthOffset..]);
        int segmentsLength = BinaryPrimitives.ReadInt32LittleEndian(span[RootLayout.TreeSegmentsLengthOffset..]);
        int tables = bodyLength - RootLayout.BodyFixedBytes;
        if (historyLength < 0 || historyLength > tables || segmentsLength != tables - historyLength)
        {
            return null;
        }

        return new RootRecord
        {
            Sequence = sequence,
            HasPatches = version >= PatchesVersion,
            IsCompressing = version >= CompressionVersion,
            Lineage = BinaryPrimitives.ReadInt32LittleEndian(span[RootLayout.LineageOffset..]),
            State = StateMetadata.Read(span),
            Trees = ReadTrees(span),
            History = body.Slice(RootLayout.BodyFixedBytes, historyLength),
            TreeSegments = body.Slice(RootLayout.BodyFixedBytes + historyLength, segmentsLength),
        };
    }

    /// <summary>Reads the header, which is the same in all versions; false if it is incomplete or damaged.</summary>
    public static bool TryReadHeader(ReadOnlySpan<byte> slot, out int version, out long sequence)
    {
        version = 0;
        sequence = 0;
        if (slot.Length < RootLayout.HeaderBytes
            || !slot[..RootLayout.Magic.Length].SequenceEqual(RootLayout.Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(slot[RootLayout.HeaderChecksumOffset..])
                != Crc32C.Compute(slot[..RootLayout.HeaderChecksumOffset]))
        {
            return false;
        }

        version = BinaryPrimitives.ReadInt32LittleEndian(slot[RootLayout.VersionOffset..]);
        sequence = BinaryPrimitives.ReadInt64LittleEndian(slot[RootLayout.SequenceOffset..]);
        return true;
    }

    /// <summary>The state with its trees opened; only their topmost pages are read.</summary>
    /// <exception cref="StoreDamageException">A page that the root names is damaged.</exception>
    public StoreState OpenTrees(PageStore pages)
    {
        pages.LoadSegments(DecodeTreeSegments());
        pages.HasRecords = HasPatches;
        return State with
        {
            Keys = Open(pages, 0),
            Leases = Open(pages, 1),
            LeaseKeys = Open(pages, 2),
            LeaseDeadlines = Open(pages, 3),
            Settings = Open(pages, 4),
        };
    }

    /// <summary>Decodes the state of the history.</summary>
    /// <exception cref="StoreDamageException">The checksum is correct but the content is not.</exception>
    public HistoryState DecodeHistory() =>
        HistoryStateCodec.TryDecode(History.Span, out HistoryState state)
            ? state
            : throw Unreadable("a table of history segments");

    /// <summary>The names of all files that this root needs.</summary>
    /// <exception cref="StoreDamageException">As for <see cref="DecodeHistory"/>.</exception>
    public IReadOnlyList<string> FileNames()
    {
        if (!HistoryStateCodec.TryDecodeSegments(History.Span, out List<SegmentState> segments))
        {
            throw Unreadable("a table of history segments");
        }

        List<string> names = [];
        foreach (SegmentState segment in segments)
        {
            names.Add(segment.FileName);
        }

        foreach (TreeSegment segment in DecodeTreeSegments())
        {
            names.Add(segment.FileName);
        }

        return names;
    }

    /// <summary>True when a page in this segment belongs to the root's trees.</summary>
    public bool Reaches(TreeSegment segment) =>
        DecodeTreeSegments().Any(each => each.Number == segment.Number && each.LiveBytes > 0);

    /// <summary>
    /// Whether root records name files of this kind. Such a file is unneeded if none of them names it.
    /// </summary>
    public static bool MayName(string fileName) =>
        NumberedFile.Matches(fileName, "history-") || NumberedFile.Matches(fileName, "tree-");

    /// <summary>Decodes the table of tree segments.</summary>
    /// <exception cref="StoreDamageException">As for <see cref="DecodeHistory"/>.</exception>
    public IReadOnlyList<TreeSegment> DecodeTreeSegments() =>
        TreeSegment.TryDecode(TreeSegments.Span, out IReadOnlyList<TreeSegment> segments)
            ? segments
            : throw Unreadable("a table of tree segments");

    private StoreDamageException Unreadable(string expected) =>
        new(RootSlots.FileName(Sequence), 0, expected, "other bytes with a valid checksum");

    private TreeRoot Open(PageStore pages, int index) =>
        pages.Load(Trees[index].Address, Trees[index].LiveCount, Trees[index].EntryCount);

    private void WriteState(Span<byte> body)
    {
        StateMetadata.Write(body, State);
        BinaryPrimitives.WriteInt32LittleEndian(body[RootLayout.HistoryLengthOffset..], History.Length);
        BinaryPrimitives.WriteInt32LittleEndian(body[RootLayout.TreeSegmentsLengthOffset..], TreeSegments.Length);
        BinaryPrimitives.WriteInt32LittleEndian(body[RootLayout.LineageOffset..], Lineage);
    }

    private void WriteTrees(Span<byte> body)
    {
        for (int index = 0; index < Trees.Length; index++)
        {
            Span<byte> tree = body[(RootLayout.TreesOffset + (index * RootLayout.TreeBytes))..];
            Trees[index].Address.Write(tree[RootLayout.TreeAddressOffset..]);
            BinaryPrimitives.WriteInt64LittleEndian(tree[RootLayout.TreeLiveCountOffset..], Trees[index].LiveCount);
            BinaryPrimitives.WriteInt64LittleEndian(tree[RootLayout.TreeEntryCountOffset..], Trees[index].EntryCount);
        }
    }

    private void WriteHeader(Span<byte> bytes, ReadOnlySpan<byte> body)
    {
        RootLayout.Magic.CopyTo(bytes[RootLayout.MagicOffset..]);
        int version = IsCompressing ? CompressionVersion : HasPatches ? PatchesVersion : FileFormat.Root.Oldest;
        BinaryPrimitives.WriteInt32LittleEndian(bytes[RootLayout.VersionOffset..], version);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[RootLayout.BodyLengthOffset..], body.Length);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[RootLayout.SequenceOffset..], Sequence);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[RootLayout.BodyChecksumOffset..], Crc32C.Compute(body));
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes[RootLayout.HeaderChecksumOffset..], Crc32C.Compute(bytes[..RootLayout.HeaderChecksumOffset]));
    }

    private static bool TryReadBody(ReadOnlySpan<byte> slot, out int version, out long sequence, out int bodyLength)
    {
        bodyLength = 0;
        if (!TryReadHeader(slot, out version, out sequence)
            || version < FileFormat.Root.Oldest || version > FileFormat.Root.Newest)
        {
            return false;
        }

        bodyLength = BinaryPrimitives.ReadInt32LittleEndian(slot[RootLayout.BodyLengthOffset..]);
        return bodyLength >= RootLayout.BodyFixedBytes
            && bodyLength <= slot.Length - RootLayout.HeaderBytes
            && BinaryPrimitives.ReadUInt32LittleEndian(slot[RootLayout.BodyChecksumOffset..])
                == Crc32C.Compute(slot.Slice(RootLayout.HeaderBytes, bodyLength));
    }

    private static SavedTree[] ReadTrees(ReadOnlySpan<byte> body)
    {
        var trees = new SavedTree[RootLayout.TreeCount];
        for (int index = 0; index < trees.Length; index++)
        {
            ReadOnlySpan<byte> tree = body[(RootLayout.TreesOffset + (index * RootLayout.TreeBytes))..];
            trees[index] = new SavedTree(
                PageAddress.Read(tree[RootLayout.TreeAddressOffset..]),
                BinaryPrimitives.ReadInt64LittleEndian(tree[RootLayout.TreeLiveCountOffset..]),
                BinaryPrimitives.ReadInt64LittleEndian(tree[RootLayout.TreeEntryCountOffset..]));
        }

        return trees;
    }
}
