using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// The sparse index of a segment, in the format of the footer: ascending entries with the revision and the offset of a
/// frame. In a compressed segment, each also has the file offset of the block that begins with that frame.
/// </summary>
/// <remarks>
/// Example: the entries are (revision 1, offset 40), (55, 4200) and (90, 8300). The frame of revision 60 is then in the
/// block from 4200 to 8300, which a reader loads and walks through.
/// </remarks>
internal readonly ref struct SparseIndexView(ReadOnlySpan<byte> entries, bool isCompressed)
{
    public const int PlainEntryBytes = 16;
    public const int CompressedEntryBytes = 20;
    public const int EntryMainOffset = 0;
    public const int EntrySubOffset = 8;
    public const int EntryFrameOffset = 12;
    public const int EntryStoredOffset = 16;

    private readonly ReadOnlySpan<byte> _entries = entries;

    public bool IsCompressed => EntryBytes == CompressedEntryBytes;

    public int EntryBytes { get; } = EntryBytesOf(isCompressed);

    public int Count { get; } = isCompressed ? entries.Length / CompressedEntryBytes : entries.Length / PlainEntryBytes;

    public ReadOnlySpan<byte> Bytes => _entries;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ChangeRevision Revision(int entry) => new(
        BinaryPrimitives.ReadInt64LittleEndian(_entries[((entry * EntryBytes) + EntryMainOffset)..]),
        BinaryPrimitives.ReadInt32LittleEndian(_entries[((entry * EntryBytes) + EntrySubOffset)..]));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Offset(int entry) =>
        BinaryPrimitives.ReadInt32LittleEndian(_entries[((entry * EntryBytes) + EntryFrameOffset)..]);

    /// <summary>The file offset of the entry's block.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int StoredOffset(int entry) => BinaryPrimitives.ReadInt32LittleEndian(
        _entries[((entry * EntryBytes) + (IsCompressed ? EntryStoredOffset : EntryFrameOffset))..]);

    /// <summary>The last entry at or before <paramref name="revision"/>; 0 when all are after it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int FindRevision(ChangeRevision revision)
    {
        int low = 0;
        int high = Count;
        while (high - low > 1)
        {
            int middle = (low + high) / 2;
            (low, high) = Revision(middle) <= revision ? (middle, high) : (low, middle);
        }

        return low;
    }

    /// <summary>The last entry at or before <paramref name="offset"/>; 0 when all are after it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int FindOffset(int offset)
    {
        int low = 0;
        int high = Count;
        while (high - low > 1)
        {
            int middle = (low + high) / 2;
            (low, high) = Offset(middle) <= offset ? (middle, high) : (low, middle);
        }

        return low;
    }

    public static int EntryBytesOf(bool isCompressed) => isCompressed ? CompressedEntryBytes : PlainEntryBytes;

    /// <param name="entry">Exactly one entry, whose length tells its format.</param>
    public static void WriteEntry(Span<byte> entry, ChangeRevision revision, int offset, int storedOffset)
    {
        BinaryPrimitives.WriteInt64LittleEndian(entry[EntryMainOffset..], revision.Main);
        BinaryPrimitives.WriteInt32LittleEndian(entry[EntrySubOffset..], revision.Sub);
        BinaryPrimitives.WriteInt32LittleEndian(entry[EntryFrameOffset..], offset);
        if (entry.Length == CompressedEntryBytes)
        {
            BinaryPrimitives.WriteInt32LittleEndian(entry[EntryStoredOffset..], storedOffset);
        }
    }
}
