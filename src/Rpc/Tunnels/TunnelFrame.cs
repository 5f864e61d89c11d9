using System.Buffers.Binary;

namespace Keelson.Rpc.Tunnels;

/// <summary>The header of a frame (docs/formats/tunnel.md).</summary>
/// <param name="Length">The bytes that follow it.</param>
/// <param name="Stream">Zero for a frame that concerns the whole tunnel.</param>
internal readonly record struct TunnelFrame(TunnelFrameType Type, int Length, uint Stream)
{
    public const int HeaderBytes = 8;

    /// <summary>With its header, a frame fills one TLS record.</summary>
    public const int PayloadBytesMax = (16 << 10) - HeaderBytes;

    /// <exception cref="InvalidDataException">The frame is too long.</exception>
    public static TunnelFrame Read(ReadOnlySpan<byte> header)
    {
        uint first = BinaryPrimitives.ReadUInt32BigEndian(header);
        int length = (int)(first & 0xFF_FFFF);
        if (length > PayloadBytesMax)
        {
            throw new InvalidDataException($"expected a frame of at most {PayloadBytesMax} bytes, found {length}");
        }

        return new((TunnelFrameType)(first >> 24), length, BinaryPrimitives.ReadUInt32BigEndian(header[4..]));
    }

    public void Write(Span<byte> header)
    {
        BinaryPrimitives.WriteUInt32BigEndian(header, ((uint)Type << 24) | (uint)Length);
        BinaryPrimitives.WriteUInt32BigEndian(header[4..], Stream);
    }
}
