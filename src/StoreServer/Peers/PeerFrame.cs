using System.Buffers.Binary;
using Keelson.Base.Codec;

namespace Keelson.StoreServer.Peers;

/// <summary>One frame: its kind and what it holds.</summary>
internal readonly record struct PeerFrame(PeerFrameKind Kind, byte[] Payload)
{
    /// <summary>
    /// Fills in the header of a frame whose payload is already in place. The header has its own checksum, so that a
    /// reader never waits for a damaged length.
    /// </summary>
    public static void Seal(PeerFrameKind kind, Span<byte> frame)
    {
        Span<byte> header = frame[..PeerFrameLayout.HeaderBytes];
        ReadOnlySpan<byte> payload = frame[PeerFrameLayout.HeaderBytes..];
        header.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(header[PeerFrameLayout.PayloadLengthOffset..], payload.Length);
        header[PeerFrameLayout.KindOffset] = (byte)kind;
        BinaryPrimitives.WriteUInt32LittleEndian(
            header[PeerFrameLayout.PayloadChecksumOffset..], Crc32C.Compute(payload));
        BinaryPrimitives.WriteUInt32LittleEndian(
            header[PeerFrameLayout.HeaderChecksumOffset..],
            Crc32C.Compute(header[..PeerFrameLayout.HeaderChecksumOffset]));
    }

    /// <summary>A frame as bytes.</summary>
    public static byte[] Encode(PeerFrameKind kind, ReadOnlySpan<byte> payload)
    {
        var frame = new byte[PeerFrameLayout.HeaderBytes + payload.Length];
        payload.CopyTo(frame.AsSpan(PeerFrameLayout.HeaderBytes));
        Seal(kind, frame);
        return frame;
    }

    /// <summary>A ping, or the pong that answers it.</summary>
    public static byte[] EncodeStamp(PeerFrameKind kind, long stamp)
    {
        Span<byte> payload = stackalloc byte[PeerFrameLayout.PingBytes];
        BinaryPrimitives.WriteInt64LittleEndian(payload, stamp);
        return Encode(kind, payload);
    }

    /// <summary>False unless this is a valid ping or pong of the given kind.</summary>
    public bool TryReadStamp(PeerFrameKind kind, out long stamp)
    {
        bool isStamp = Kind == kind && Payload.Length == PeerFrameLayout.PingBytes;
        stamp = isStamp ? BinaryPrimitives.ReadInt64LittleEndian(Payload) : 0;
        return isStamp;
    }
}
