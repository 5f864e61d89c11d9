using System.Buffers.Binary;

namespace Keelson.Rpc.Server.Http2;

/// <summary>The nine bytes before each payload (RFC 9113, section 4.1).</summary>
internal readonly record struct FrameHeader(int Length, FrameType Type, FrameFlags Flags, int Stream)
{
    public const int Bytes = 9;

    /// <summary>The first bit of a stream's id is reserved.</summary>
    private const uint StreamMask = 0x7fff_ffff;

    public bool IsEndOfStream => (Flags & FrameFlags.EndStream) != 0;

    public bool IsEndOfHeaders => (Flags & FrameFlags.EndHeaders) != 0;

    public bool IsAcknowledgement => (Flags & FrameFlags.Acknowledgement) != 0;

    public static FrameHeader Read(ReadOnlySpan<byte> source) => new(
        source[0] << 16 | source[1] << 8 | source[2],
        (FrameType)source[3],
        (FrameFlags)source[4],
        (int)(BinaryPrimitives.ReadUInt32BigEndian(source[5..]) & StreamMask));

    public void Write(Span<byte> target)
    {
        BinaryPrimitives.WriteInt32BigEndian(target, Length << 8 | (int)Type);
        target[4] = (byte)Flags;
        BinaryPrimitives.WriteInt32BigEndian(target[5..], Stream);
    }
}
