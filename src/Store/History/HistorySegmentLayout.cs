using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// The header, the dictionary and the footer of a segment file (docs/formats/history.md). The footer follows the last
/// block of a closed segment. It has a head and the sparse index.
/// </summary>
internal static class HistorySegmentLayout
{
    public const int MagicOffset = 0;
    public const int VersionOffset = 8;
    public const int ChecksumOffset = 12;
    public const int SegmentOffset = 16;
    public const int FirstMainOffset = 24;
    public const int FirstSubOffset = 32;
    public const int DictionaryLengthOffset = 36;
    public const int HeaderBytes = 40;

    public const int PlainVersion = 1;
    public const int CompressedVersion = 2;

    /// <summary>A dictionary and a compressed block begin with the checksum of their other bytes.</summary>
    public const int ChecksumBytes = sizeof(uint);

    public const int DictionaryBytesMax = 128 << 10;
    public const int DictionaryStoredBytesMax = ChecksumBytes + DictionaryBytesMax;

    /// <summary>A block with more bytes of frames is not compressed.</summary>
    public const int CompressedFramesBytesMax = 4 << 20;

    /// <summary>Zstandard's window has at most 2 to this power of bytes.</summary>
    public const int WindowBits = 19;

    public const int FooterMagicOffset = 0;
    public const int FooterEntriesOffset = 8;
    public const int FooterChecksumOffset = 12;
    public const int FooterSegmentOffset = 16;
    public const int FooterHeadBytes = 24;

    /// <summary>Offsets in a segment have 31 bits. This limit leaves room for the last frame and the footer.</summary>
    public const int SegmentBytesCeiling = 1 << 30;

    /// <summary>The highest offset at which frames may end, since the last one may exceed the ceiling.</summary>
    public const int EndMax = SegmentBytesCeiling + HistoryFrameLayout.PayloadBytesMax + 4096;

    public static ReadOnlySpan<byte> HeaderMagic => "KLSNHIST"u8;

    public static ReadOnlySpan<byte> FooterMagic => "KLSNHEND"u8;

    public static string FileName(ulong segment) => string.Create(
        CultureInfo.InvariantCulture, $"history-{segment:x16}");

    /// <summary>The bytes before the first block.</summary>
    public static int StartBytes(int dictionaryBytes) =>
        HeaderBytes + (dictionaryBytes == 0 ? 0 : ChecksumBytes + dictionaryBytes);

    /// <summary>Writes the header and the dictionary.</summary>
    /// <param name="dictionary">Null for a plain segment; empty for a compressed one that has none.</param>
    public static void WriteStart(Span<byte> start, ulong segment, ChangeRevision first, byte[]? dictionary)
    {
        WriteHeader(start, segment, first, isCompressed: dictionary is not null, dictionary?.Length ?? 0);
        if (dictionary is { Length: > 0 })
        {
            dictionary.CopyTo(start[(HeaderBytes + ChecksumBytes)..]);
            Seal(start[HeaderBytes..]);
        }
    }

    /// <summary>True when the bytes are the header of exactly this segment.</summary>
    public static bool IsHeader(
        ReadOnlySpan<byte> header, ulong segment, ChangeRevision first, bool isCompressed, out int dictionaryBytes)
    {
        dictionaryBytes = isCompressed ? BinaryPrimitives.ReadInt32LittleEndian(header[DictionaryLengthOffset..]) : 0;
        Span<byte> expected = stackalloc byte[HeaderBytes];
        WriteHeader(expected, segment, first, isCompressed, dictionaryBytes);
        return header.SequenceEqual(expected) && dictionaryBytes is >= 0 and <= DictionaryBytesMax;
    }

    /// <summary>Writes the checksum with which a dictionary or a compressed block begins.</summary>
    public static void Seal(Span<byte> stored) =>
        BinaryPrimitives.WriteUInt32LittleEndian(stored, Crc32C.Compute(stored[ChecksumBytes..]));

    public static bool IsSealed(ReadOnlySpan<byte> stored) => stored.Length > ChecksumBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(stored) == Crc32C.Compute(stored[ChecksumBytes..]);

    /// <summary>
    /// The version of this segment's header; 0 if it is damaged or of version 1. From version 2 on the checksum covers
    /// the version, too: the bytes from the version to the checksum, then those after it.
    /// </summary>
    public static int VersionOf(ReadOnlySpan<byte> header, ulong segment) =>
        header.StartsWith(HeaderMagic)
        && BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumOffset..]) == ChecksumWithVersion(header)
        && BinaryPrimitives.ReadUInt64LittleEndian(header[SegmentOffset..]) == segment
            ? BinaryPrimitives.ReadInt32LittleEndian(header[VersionOffset..])
            : 0;

    /// <param name="footer">Exactly as long as the head and the index.</param>
    public static void WriteFooter(Span<byte> footer, ulong segment, SparseIndexView index)
    {
        FooterMagic.CopyTo(footer[FooterMagicOffset..]);
        BinaryPrimitives.WriteInt32LittleEndian(footer[FooterEntriesOffset..], index.Count);
        BinaryPrimitives.WriteUInt64LittleEndian(footer[FooterSegmentOffset..], segment);
        index.Bytes.CopyTo(footer[FooterHeadBytes..]);
        BinaryPrimitives.WriteUInt32LittleEndian(
            footer[FooterChecksumOffset..], Crc32C.Compute(footer[FooterSegmentOffset..]));
    }

    /// <summary>The length of the footer that begins with this head; 0 if it does not belong to this segment.</summary>
    public static int FooterBytes(ReadOnlySpan<byte> head, ulong segment, WrittenPart written)
    {
        if (head.Length < FooterHeadBytes
            || !head[..FooterMagic.Length].SequenceEqual(FooterMagic)
            || BinaryPrimitives.ReadUInt64LittleEndian(head[FooterSegmentOffset..]) != segment)
        {
            return 0;
        }

        // Every entry refers to a different frame, which limits their number.
        uint entries = BinaryPrimitives.ReadUInt32LittleEndian(head[FooterEntriesOffset..]);
        return entries > (uint)(written.End / HistoryFrameLayout.HeaderBytes)
            ? 0
            : FooterHeadBytes + ((int)entries * SparseIndexView.EntryBytesOf(written.IsCompressed));
    }

    public static bool IsFooterIntact(ReadOnlySpan<byte> footer) =>
        BinaryPrimitives.ReadUInt32LittleEndian(footer[FooterChecksumOffset..])
        == Crc32C.Compute(footer[FooterSegmentOffset..]);

    private static void WriteHeader(
        Span<byte> header, ulong segment, ChangeRevision first, bool isCompressed, int dictionaryBytes)
    {
        HeaderMagic.CopyTo(header[MagicOffset..]);
        BinaryPrimitives.WriteInt32LittleEndian(
            header[VersionOffset..], isCompressed ? CompressedVersion : PlainVersion);
        BinaryPrimitives.WriteUInt64LittleEndian(header[SegmentOffset..], segment);
        BinaryPrimitives.WriteInt64LittleEndian(header[FirstMainOffset..], first.Main);
        BinaryPrimitives.WriteInt32LittleEndian(header[FirstSubOffset..], first.Sub);
        BinaryPrimitives.WriteInt32LittleEndian(header[DictionaryLengthOffset..], dictionaryBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(
            header[ChecksumOffset..],
            isCompressed ? ChecksumWithVersion(header) : Crc32C.Compute(header[SegmentOffset..HeaderBytes]));
    }

    private static uint ChecksumWithVersion(ReadOnlySpan<byte> header) =>
        Crc32C.Append(Crc32C.Compute(header[VersionOffset..ChecksumOffset]), header[SegmentOffset..HeaderBytes]);
}
