using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.Log;

/// <summary>The fixed part of a record, which is followed by its payload.</summary>
internal readonly record struct LogRecordHeader
{
    /// <summary>The version of the format; only headers that were read have one.</summary>
    public int Version { get; init; }

    public LogRecordKind Kind { get; init; }

    public byte Flags { get; init; }

    public int PayloadLength { get; init; }

    public uint PayloadChecksum { get; init; }

    public SequenceNumber Sequence { get; init; }

    public long Segment { get; init; }

    public ulong Incarnation { get; init; }

    /// <summary>The index of the entry; in other records, that of the last entry before them.</summary>
    public LogIndex Index { get; init; }

    public Term Term { get; init; }

    public ulong PreviousHash { get; init; }

    public SequenceNumber Watermark { get; init; }

    public bool EndsBlock => (Flags & LogFormat.FlagEndsBlock) != 0;

    /// <summary>Whether it is a configuration entry and not a batch.</summary>
    public bool IsConfiguration => (Flags & LogFormat.FlagConfiguration) != 0;

    public int RecordBytes => LogFormat.HeaderBytes + PayloadLength;

    /// <summary>The offset of the record after one that begins at <paramref name="offset"/>.</summary>
    public int NextOffset(int offset) => EndsBlock
        ? LogFormat.AlignBlock(offset + RecordBytes)
        : LogFormat.AlignRecord(offset + RecordBytes);

    public void WriteTo(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[LogFormat.MagicOffset..], LogFormat.Magic);
        bytes[LogFormat.KindOffset] = (byte)Kind;
        bytes[LogFormat.FlagsOffset] = Flags;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[LogFormat.VersionOffset..], (ushort)FileFormat.Log.Newest);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[LogFormat.PayloadLengthOffset..], PayloadLength);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[LogFormat.PayloadChecksumOffset..], PayloadChecksum);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[LogFormat.ReservedOffset..], 0);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LogFormat.SequenceOffset..], Sequence.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LogFormat.SegmentOffset..], Segment);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[LogFormat.IncarnationOffset..], Incarnation);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LogFormat.IndexOffset..], Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LogFormat.TermOffset..], Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[LogFormat.PreviousHashOffset..], PreviousHash);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LogFormat.WatermarkOffset..], Watermark.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[LogFormat.HeaderChecksumOffset..], Checksum(bytes));
    }

    /// <summary>
    /// Reads a header; false unless it is whole, undamaged and of a known version. For a newer version, only version,
    /// segment and incarnation are set.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out LogRecordHeader header)
    {
        header = default;
        if (bytes.Length < LogFormat.HeaderBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[LogFormat.MagicOffset..]) != LogFormat.Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[LogFormat.HeaderChecksumOffset..]) != Checksum(bytes))
        {
            return false;
        }

        header = new LogRecordHeader
        {
            Version = BinaryPrimitives.ReadUInt16LittleEndian(bytes[LogFormat.VersionOffset..]),
            Kind = (LogRecordKind)bytes[LogFormat.KindOffset],
            Flags = bytes[LogFormat.FlagsOffset],
            PayloadLength = BinaryPrimitives.ReadInt32LittleEndian(bytes[LogFormat.PayloadLengthOffset..]),
            PayloadChecksum = BinaryPrimitives.ReadUInt32LittleEndian(bytes[LogFormat.PayloadChecksumOffset..]),
            Sequence = new(BinaryPrimitives.ReadInt64LittleEndian(bytes[LogFormat.SequenceOffset..])),
            Segment = BinaryPrimitives.ReadInt64LittleEndian(bytes[LogFormat.SegmentOffset..]),
            Incarnation = BinaryPrimitives.ReadUInt64LittleEndian(bytes[LogFormat.IncarnationOffset..]),
            Index = new(BinaryPrimitives.ReadInt64LittleEndian(bytes[LogFormat.IndexOffset..])),
            Term = new(BinaryPrimitives.ReadInt64LittleEndian(bytes[LogFormat.TermOffset..])),
            PreviousHash = BinaryPrimitives.ReadUInt64LittleEndian(bytes[LogFormat.PreviousHashOffset..]),
            Watermark = new(BinaryPrimitives.ReadInt64LittleEndian(bytes[LogFormat.WatermarkOffset..])),
        };
        return header.Version >= FileFormat.Log.Oldest && header.Version <= FileFormat.Log.Newest
            && header.HasPossibleLength && header.HasPossibleNumbers;
    }

    /// <summary>The hash of a record, header and payload. The next record contains it.</summary>
    public static ulong Hash(ReadOnlySpan<byte> header, ReadOnlySpan<byte> payload) =>
        Hash64.Compute(payload, Hash64.Compute(header[..LogFormat.HeaderBytes]));

    private bool HasPossibleLength => Kind switch
    {
        LogRecordKind.SegmentStart => PayloadLength == LogFormat.StartPayloadBytes,
        LogRecordKind.Entry => PayloadLength is >= 0 and <= LogOptions.SegmentBytesMax,
        LogRecordKind.HardState => PayloadLength == LogFormat.HardStateBytes,
        LogRecordKind.Watermark => PayloadLength == 0,
        _ => false,
    };

    /// <summary>Sequence number and index must have a successor.</summary>
    private bool HasPossibleNumbers =>
        Sequence.Value is > 0 and < long.MaxValue && Index.Value is >= 0 and < long.MaxValue;

    private static uint Checksum(ReadOnlySpan<byte> bytes) =>
        Crc32C.Compute(bytes[LogFormat.HeaderChecksumStart..LogFormat.HeaderBytes]);
}
