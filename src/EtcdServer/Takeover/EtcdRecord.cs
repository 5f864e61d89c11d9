using System.Buffers.Binary;
using Keelson.Base.Codec;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// A record of etcd's log: 8 bytes with the length in the lower 56 bits and the padding in the highest byte, then a
/// walpb.Record. Its checksum runs over the data of all records so far (etcd 3.6, storage/wal/decoder.go).
/// </summary>
internal static class EtcdRecord
{
    public const int Metadata = 1;
    public const int Entry = 2;
    public const int State = 3;
    public const int Checksum = 4;
    public const int Snapshot = 5;

    public const int TypeField = 1;
    public const int ChecksumField = 2;
    public const int DataField = 3;
    public const int HeaderBytes = 8;

    private const long LengthMask = (1L << 56) - 1;
    private const int PaddingMask = 0x7;

    public static (long Length, long Padding) ReadHeader(ReadOnlySpan<byte> bytes)
    {
        long header = BinaryPrimitives.ReadInt64LittleEndian(bytes);
        return (header & LengthMask, header < 0 ? (header >> 56) & PaddingMask : 0);
    }

    /// <param name="type">What the data is.</param>
    /// <param name="checksum">The checksum of the earlier records; updated to include this one.</param>
    public static byte[] Encode(int type, ReadOnlySpan<byte> data, ref uint checksum)
    {
        checksum = Crc32C.Append(checksum, data);
        var record = new ProtoBuffer();
        record.Int64(TypeField, type);
        record.Varint(ChecksumField, checksum);
        record.Bytes(DataField, data);
        int padding = -record.Length & PaddingMask;
        var bytes = new byte[HeaderBytes + record.Length + padding];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, record.Length + (padding > 0 ? (0x80L + padding) << 56 : 0));
        record.Written.CopyTo(bytes.AsSpan(HeaderBytes));
        record.Release();
        return bytes;
    }
}
