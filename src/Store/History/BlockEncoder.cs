using System.Buffers;
using System.IO.Compression;
using Keelson.Base;
using Keelson.Base.Codec;

namespace Keelson.Store.History;

/// <summary>Compresses the blocks of one segment with Zstandard. One thread at a time.</summary>
/// <param name="dictionary">The segment's dictionary; empty if it has none.</param>
internal sealed class BlockEncoder(ReadOnlyMemory<byte> dictionary) : IDisposable
{
    /// <summary>Higher levels save a tenth more of Kubernetes' objects, and take a third more time.</summary>
    public const int Level = 1;

    /// <summary>The most that is stored without a try. Compressible data is noticed after that at the latest.</summary>
    private const int SkippedBytesMax = 4 << 20;

    /// <summary>So many bytes in a row must fail to shrink before any are skipped.</summary>
    private const int MissedBytesMin = 16 << 10;

    private ZstandardDictionary? _dictionary;
    private ZstandardEncoder? _encoder;
    private long _missedBytes;
    private long _skippedBytesLeft;

    /// <summary>
    /// Replaces the frames by their checksum and compressed form, and returns its length. Returns their own length, and
    /// leaves them unchanged, unless that saves a third: each read of the block would pay for a small gain.
    /// </summary>
    /// <remarks>
    /// Values that are encrypted or compressed already would pay for each try. So after a series of failures, half as
    /// many bytes as have failed so far are not tried.
    /// </remarks>
    public int Shrink(Span<byte> frames)
    {
        int length = frames.Length;
        if (length <= _skippedBytesLeft)
        {
            _skippedBytesLeft -= length;
            _missedBytes += length;
            return length;
        }

        int stored = Compress(frames);
        _missedBytes = stored < length ? 0 : _missedBytes + length;
        _skippedBytesLeft = _missedBytes < MissedBytesMin ? 0 : Math.Min(_missedBytes / 2, SkippedBytesMax);
        return stored;
    }

    /// <summary>Whether a block of these bytes would be stored compressed.</summary>
    public static bool Shrinks(ReadOnlySpan<byte> bytes)
    {
        byte[] scratch = BytePool.Rent(bytes.Length);
        bool fits = ZstandardEncoder.TryCompress(
            bytes, scratch.AsSpan(0, WorthwhileBytes(bytes.Length)), out _, Level, HistorySegmentLayout.WindowBits);
        BytePool.Return(scratch);
        return fits;
    }

    public void Dispose()
    {
        _encoder?.Dispose();
        _dictionary?.Dispose();
    }

    private static int WorthwhileBytes(int length) => length / 3 * 2;

    private int Compress(Span<byte> frames)
    {
        const int ChecksumBytes = HistorySegmentLayout.ChecksumBytes;
        ZstandardEncoder encoder = _encoder ??= CreateEncoder();
        // With room for the worst case, the encoder finishes in one call and copies nothing to buffers of its own.
        byte[] scratch = BytePool.Rent(ChecksumBytes + (int)ZstandardEncoder.GetMaxCompressedLength(frames.Length));
        encoder.Reset();
        OperationStatus status = encoder.Compress(
            frames, scratch.AsSpan(ChecksumBytes), out int consumed, out int written, isFinalBlock: true);
        Invariant.Require(status == OperationStatus.Done && consumed == frames.Length);
        Span<byte> stored = scratch.AsSpan(0, ChecksumBytes + written);
        bool isWorthIt = stored.Length <= WorthwhileBytes(frames.Length);
        if (isWorthIt)
        {
            HistorySegmentLayout.Seal(stored);
            stored.CopyTo(frames);
        }

        BytePool.Return(scratch);
        return isWorthIt ? ChecksumBytes + written : frames.Length;
    }

    private ZstandardEncoder CreateEncoder()
    {
        if (dictionary.IsEmpty)
        {
            return new ZstandardEncoder(Level, HistorySegmentLayout.WindowBits);
        }

        _dictionary = ZstandardDictionary.Create(dictionary.Span, Level);
        return new ZstandardEncoder(_dictionary, HistorySegmentLayout.WindowBits);
    }
}
