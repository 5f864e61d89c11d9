using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>Length-prefixed DNS messages over TCP.</summary>
internal static class StreamFrames
{
    /// <returns>Null if the stream ends, or the message is too long.</returns>
    /// <exception cref="IOException">The stream ends inside a message.</exception>
    public static async Task<byte[]?> ReadAsync(Stream stream, int bytesMax, CancellationToken cancellation)
    {
        byte[] length = new byte[sizeof(ushort)];
        int read = await stream.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false, cancellation);
        if (read < length.Length || BinaryPrimitives.ReadUInt16BigEndian(length) > bytesMax)
        {
            return null;
        }

        byte[] message = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(message, cancellation);
        return message;
    }

    public static byte[] Of(DnsMessage message)
    {
        byte[] buffer = BytePool.Rent(DnsMessage.BytesMax);
        int length = DnsWriter.Write(message, buffer.AsSpan(0, DnsMessage.BytesMax));
        byte[] frame = [(byte)(length >> 8), (byte)(length & 0xff), .. buffer.AsSpan(0, length)];
        BytePool.Return(buffer);
        return frame;
    }
}
