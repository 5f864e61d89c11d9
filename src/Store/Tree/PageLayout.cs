using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Keelson.Store.Tree;

/// <summary>
/// The layout of a page (docs/formats/tree.md): header, common key prefix, cells that grow upwards, a gap, and slots
/// that grow downwards from the end. Slot i begins i + 1 slot sizes before the end, so that appending moves nothing.
/// </summary>
internal static class PageLayout
{
    public const int LengthOffset = 0;
    public const int CellsEndOffset = 4;
    public const int GarbageOffset = 8;
    public const int CountOffset = 12;
    public const int LevelOffset = 14;
    public const int KindOffset = 15;
    public const int PrefixLengthOffset = 16;
    public const int LastInsertOffset = 20;
    public const int RunLengthOffset = 22;
    public const int BaseRevisionOffset = 24;
    public const int HeaderBytes = 32;

    public const int LeafSlotBytes = 4;
    public const int LeafSlotEntryOffset = 2;

    public const int InnerSlotBytes = 24;
    public const int InnerSlotFrameOffset = 4;
    public const int InnerSlotLiveOffset = 8;
    public const int InnerSlotAllOffset = 16;

    public const int DiskSlotBytes = 40;
    public const int DiskSlotAddressOffset = 4;
    public const int DiskSlotLiveOffset = 24;
    public const int DiskSlotAllOffset = 32;

    /// <summary>
    /// More levels than a tree with at least two children per page can have. It ends a descent through a cycle on disk.
    /// </summary>
    public const int DepthMax = 64;

    /// <summary>No insertion since the page was built, so the order of insertions is not known.</summary>
    public const ushort NoInsert = ushort.MaxValue;

    public static int Length(ReadOnlySpan<byte> page) => Int32(page, LengthOffset);

    public static int CellsEnd(ReadOnlySpan<byte> page) => Int32(page, CellsEndOffset);

    public static int Garbage(ReadOnlySpan<byte> page) => Int32(page, GarbageOffset);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Count(ReadOnlySpan<byte> page) => BinaryPrimitives.ReadUInt16LittleEndian(page[CountOffset..]);

    public static int Level(ReadOnlySpan<byte> page) => page[LevelOffset];

    public static int PrefixLength(ReadOnlySpan<byte> page) => Int32(page, PrefixLengthOffset);

    public static long BaseRevision(ReadOnlySpan<byte> page) =>
        BinaryPrimitives.ReadInt64LittleEndian(page[BaseRevisionOffset..]);

    public static int SlotBytes(int level) => level == 0 ? LeafSlotBytes : InnerSlotBytes;

    /// <summary>Bytes without the gap.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int UsedBytes(ReadOnlySpan<byte> page) => CellsEnd(page) + (Count(page) * SlotBytes(Level(page)));

    /// <summary>The bytes that count against the split limit: all but the gap and the common prefix.</summary>
    public static int BodyBytes(ReadOnlySpan<byte> page) => UsedBytes(page) - PrefixLength(page);

    public static int GapBytes(ReadOnlySpan<byte> page) => page.Length - UsedBytes(page);

    public static ReadOnlySpan<byte> Prefix(ReadOnlySpan<byte> page) => page.Slice(HeaderBytes, PrefixLength(page));

    public static void SetCellsEnd(Span<byte> page, int value) => SetInt32(page, CellsEndOffset, value);

    public static void AddGarbage(Span<byte> page, int bytes) =>
        SetInt32(page, GarbageOffset, Garbage(page) + bytes);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void SetCount(Span<byte> page, int value) =>
        BinaryPrimitives.WriteUInt16LittleEndian(page[CountOffset..], (ushort)value);

    public static void SetLength(Span<byte> page, int value) => SetInt32(page, LengthOffset, value);

    /// <summary>Starts an empty page that fills <paramref name="page"/>; the caller writes the prefix.</summary>
    public static void Begin(Span<byte> page, int level, int prefixLength, long baseRevision)
    {
        page[..HeaderBytes].Clear();
        SetLength(page, page.Length);
        SetCellsEnd(page, HeaderBytes + prefixLength);
        page[LevelOffset] = (byte)level;
        SetInt32(page, PrefixLengthOffset, prefixLength);
        SetLastInsert(page, NoInsert, 0);
        BinaryPrimitives.WriteInt64LittleEndian(page[BaseRevisionOffset..], baseRevision);
    }

    /// <summary>Remembers the last insertion, so that a split can tell sequential from random order.</summary>
    public static void NoteInsert(Span<byte> page, int index) => SetLastInsert(page, index, RunWith(page, index));

    /// <summary>The number of adjacent insertions just before one at <paramref name="index"/>.</summary>
    public static int RunWith(ReadOnlySpan<byte> page, int index)
    {
        int last = BinaryPrimitives.ReadUInt16LittleEndian(page[LastInsertOffset..]);
        int run = BinaryPrimitives.ReadUInt16LittleEndian(page[RunLengthOffset..]);
        bool next = last != NoInsert && (index == last || index == last + 1);
        return next ? Math.Min(run + 1, byte.MaxValue) : 0;
    }

    /// <summary>Whether an insertion at <paramref name="index"/> continues a sequential run.</summary>
    public static bool ContinuesRun(ReadOnlySpan<byte> page, int index)
    {
        const int runLengthMin = 4;
        return RunWith(page, index) >= runLengthMin;
    }

    public static void SetLastInsert(Span<byte> page, int index, int run)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(page[LastInsertOffset..], (ushort)index);
        BinaryPrimitives.WriteUInt16LittleEndian(page[RunLengthOffset..], (ushort)run);
    }

    /// <summary>Copies everything but the gap; slots keep their distance to the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void CopyTo(ReadOnlySpan<byte> page, Span<byte> target)
    {
        int cellsEnd = CellsEnd(page);
        int slots = Count(page) * SlotBytes(Level(page));
        page[..cellsEnd].CopyTo(target);
        page[^slots..].CopyTo(target[^slots..]);
        SetLength(target, target.Length);
    }

    private static int Int32(ReadOnlySpan<byte> page, int offset) =>
        BinaryPrimitives.ReadInt32LittleEndian(page[offset..]);

    private static void SetInt32(Span<byte> page, int offset, int value) =>
        BinaryPrimitives.WriteInt32LittleEndian(page[offset..], value);
}
