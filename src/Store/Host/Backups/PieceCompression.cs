using System.Buffers.Binary;
using System.IO.Compression;
using Keelson.Base;

namespace Keelson.Store.Host.Backups;

/// <summary>Writes the content of a piece as a Brotli stream. Every write of the store pays for that.</summary>
internal static class PieceCompression
{
    private const int FastestQuality = 0;
    private const int WindowBits = 22;
    private const int SampleBytes = 16 << 10;
    private const int Samples = 4;

    /// <summary>In a smaller piece, the samples would cost nearly as much as compressing all of it.</summary>
    private const int SampledBytesMin = 4 * Samples * SampleBytes;

    private const int BlockBytes = 1 << 16;
    private const int BlockHeaderBytes = 3;

    public static int BytesMax(int length) =>
        BrotliEncoder.GetMaxCompressedLength(length) + (BlockHeaderBytes * (length / BlockBytes));

    /// <summary>Returns the length of the stream.</summary>
    public static int Write(ReadOnlySpan<byte> plain, Span<byte> stream) =>
        plain.Length < SampledBytesMin || Shrinks(plain, stream) ? Compress(plain, stream) : Wrap(plain, stream);

    /// <summary>Whether samples lose a fifth. Values that are encrypted or compressed already do not.</summary>
    private static bool Shrinks(ReadOnlySpan<byte> plain, Span<byte> scratch)
    {
        int bytes = 0;
        for (int sample = 0; sample < Samples; sample++)
        {
            bytes += Compress(plain.Slice(sample * (plain.Length / Samples), SampleBytes), scratch);
        }

        return bytes < Samples * SampleBytes * 4 / 5;
    }

    private static int Compress(ReadOnlySpan<byte> plain, Span<byte> stream)
    {
        Invariant.Require(BrotliEncoder.TryCompress(plain, stream, out int length, FastestQuality, WindowBits));
        return length;
    }

    /// <summary>Writes uncompressed meta-blocks, for which the encoder has no option (RFC 7932, 11.1).</summary>
    private static int Wrap(ReadOnlySpan<byte> plain, Span<byte> stream)
    {
        const byte EmptyFirstBlock = 12;
        const byte EmptyLastBlock = 3;
        const int LengthShift = 3;
        const int IsUncompressed = 1 << 19;
        int end = 0;
        stream[end++] = EmptyFirstBlock;
        while (!plain.IsEmpty)
        {
            int length = Math.Min(plain.Length, BlockBytes);
            // The block's first byte overwrites the fourth byte of this number.
            BinaryPrimitives.WriteInt32LittleEndian(stream[end..], ((length - 1) << LengthShift) | IsUncompressed);
            plain[..length].CopyTo(stream[(end + BlockHeaderBytes)..]);
            plain = plain[length..];
            end += BlockHeaderBytes + length;
        }

        stream[end++] = EmptyLastBlock;
        return end;
    }
}
