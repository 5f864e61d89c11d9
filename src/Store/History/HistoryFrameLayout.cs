using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>Offsets of the fields of a frame (docs/formats/history.md, Frame). Little-endian.</summary>
internal static class HistoryFrameLayout
{
    public const int ChecksumOffset = 0;
    public const int LengthOffset = 4;
    public const int MainOffset = 8;
    public const int SubOffset = 16;
    public const int FlagsOffset = 20;
    public const int HeaderBytes = 24;

    /// <summary>Payload of a batch end: log index, term, cluster time, chain hash.</summary>
    public const int BatchEndBytes = 32;

    /// <summary>The chain hash covers a batch end from its revision up to, not including, the chain hash.</summary>
    public const int BatchEndHashedBytes = HeaderBytes - MainOffset + ChainHashOffset;

    public const int IndexOffset = 0;
    public const int TermOffset = 8;
    public const int ClusterTimeOffset = 16;
    public const int ChainHashOffset = 24;

    /// <summary>Above any request that a server accepts, and small enough for a segment's offsets.</summary>
    public const int PayloadBytesMax = 1 << 28;

    /// <summary>Writes all of the header but the checksum.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void WriteHeader(Span<byte> frame, ChangeRevision revision, HistoryFlags flags)
    {
        BinaryPrimitives.WriteInt32LittleEndian(frame[LengthOffset..], frame.Length - HeaderBytes);
        BinaryPrimitives.WriteInt64LittleEndian(frame[MainOffset..], revision.Main);
        BinaryPrimitives.WriteInt32LittleEndian(frame[SubOffset..], revision.Sub);
        BinaryPrimitives.WriteInt32LittleEndian(frame[FlagsOffset..], (int)flags);
    }

    /// <summary>Writes the checksum, which covers everything after it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Seal(Span<byte> frame) =>
        BinaryPrimitives.WriteUInt32LittleEndian(frame[ChecksumOffset..], Crc32C.Compute(frame[LengthOffset..]));

    public static bool IsIntact(ReadOnlySpan<byte> frame) =>
        BinaryPrimitives.ReadUInt32LittleEndian(frame[ChecksumOffset..]) == Crc32C.Compute(frame[LengthOffset..]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ChangeRevision Revision(ReadOnlySpan<byte> frame) => new(
        BinaryPrimitives.ReadInt64LittleEndian(frame[MainOffset..]),
        BinaryPrimitives.ReadInt32LittleEndian(frame[SubOffset..]));

    public static HistoryFlags Flags(ReadOnlySpan<byte> frame) =>
        (HistoryFlags)BinaryPrimitives.ReadInt32LittleEndian(frame[FlagsOffset..]);

    /// <summary>The length of the first frame in <paramref name="bytes"/>; 0 if it is not complete.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int FrameBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes)
        {
            return 0;
        }

        uint payload = BinaryPrimitives.ReadUInt32LittleEndian(bytes[LengthOffset..]);
        return payload <= (uint)(bytes.Length - HeaderBytes) ? HeaderBytes + (int)payload : 0;
    }
}
