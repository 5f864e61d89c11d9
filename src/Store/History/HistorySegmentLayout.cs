using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// The header and the footer of a segment file (docs/formats/history.md). The footer follows the last frame of a closed
/// segment. It has a head and the sparse index.
/// </summary>
internal static class HistorySegmentLayout
{
    public const int MagicOffset = 0;
    public const int VersionOffset = 8;
    public const int ChecksumOffset = 12;
    public const int SegmentOffset = 16;
    public const int FirstMainOffset = 24;
    public const int FirstSubOffset = 32;
    public const int HeaderBytes = 40;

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

    public static void WriteHeader(Span<byte> header, ulong segment, ChangeRevision first)
    {
        header[..HeaderBytes].Clear();
        HeaderMagic.CopyTo(header[MagicOffset..]);
        BinaryPrimitives.WriteUInt32LittleEndian(header[VersionOffset..], (uint)FileFormat.History.Newest);
        BinaryPrimitives.WriteUInt64LittleEndian(header[SegmentOffset..], segment);
        BinaryPrimitives.WriteInt64LittleEndian(header[FirstMainOffset..], first.Main);
        BinaryPrimitives.WriteInt32LittleEndian(header[FirstSubOffset..], first.Sub);
        BinaryPrimitives.WriteUInt32LittleEndian(
            header[ChecksumOffset..], Crc32C.Compute(header[SegmentOffset..HeaderBytes]));
    }

    /// <summary>True when the bytes are the header of exactly this segment.</summary>
    public static bool IsHeader(ReadOnlySpan<byte> header, ulong segment, ChangeRevision first)
    {
        Span<byte> expected = stackalloc byte[HeaderBytes];
        WriteHeader(expected, segment, first);
        return header.SequenceEqual(expected);
    }

    /// <summary>
    /// The version of this segment's header; 0 if it is damaged or of version 1. From version 2 on the checksum covers
    /// the version, too: the bytes from the version to the checksum, then those after it.
    /// </summary>
    public static int VersionOf(ReadOnlySpan<byte> header, ulong segment)
    {
        uint checksum = Crc32C.Append(
            Crc32C.Compute(header[VersionOffset..ChecksumOffset]), header[SegmentOffset..HeaderBytes]);
        return header.StartsWith(HeaderMagic)
            && BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumOffset..]) == checksum
            && BinaryPrimitives.ReadUInt64LittleEndian(header[SegmentOffset..]) == segment
            ? BinaryPrimitives.ReadInt32LittleEndian(header[VersionOffset..])
            : 0;
    }

    public static byte[] EncodeFooter(ulong segment, SparseIndexView index)
    {
        byte[] footer = new byte[FooterHeadBytes + index.Bytes.Length];
        FooterMagic.CopyTo(footer.AsSpan(FooterMagicOffset));
        BinaryPrimitives.WriteInt32LittleEndian(footer.AsSpan(FooterEntriesOffset), index.Count);
        BinaryPrimitives.WriteUInt64LittleEndian(footer.AsSpan(FooterSegmentOffset), segment);
        index.Bytes.CopyTo(footer.AsSpan(FooterHeadBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(
            footer.AsSpan(FooterChecksumOffset), Crc32C.Compute(footer.AsSpan(FooterSegmentOffset)));
        return footer;
    }

    /// <summary>The length of the footer that begins with this head; 0 if it does not belong to this segment.</summary>
    public static int FooterBytes(ReadOnlySpan<byte> head, ulong segment, int entriesMax)
    {
        if (head.Length < FooterHeadBytes
            || !head[..FooterMagic.Length].SequenceEqual(FooterMagic)
            || BinaryPrimitives.ReadUInt64LittleEndian(head[FooterSegmentOffset..]) != segment)
        {
            return 0;
        }

        uint entries = BinaryPrimitives.ReadUInt32LittleEndian(head[FooterEntriesOffset..]);
        return entries > (uint)entriesMax ? 0 : FooterHeadBytes + ((int)entries * SparseIndexView.EntryBytes);
    }

    public static bool IsFooterIntact(ReadOnlySpan<byte> footer) =>
        BinaryPrimitives.ReadUInt32LittleEndian(footer[FooterChecksumOffset..])
        == Crc32C.Compute(footer[FooterSegmentOffset..]);
}
