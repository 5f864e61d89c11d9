using System.Buffers;
using System.IO.Compression;

namespace Keelson.Store.History;

/// <summary>Decompresses the blocks of one segment. Any thread.</summary>
internal sealed class BlockDecoder : IDisposable
{
    /// <summary>Creating a decoder takes as long as decoding a block, so some are kept.</summary>
    private const int IdleMax = 4;

    private readonly ZstandardDecoder?[] _idle = new ZstandardDecoder?[IdleMax];
    private readonly ZstandardDictionary? _dictionary;

    /// <param name="dictionary">Empty if the segment has none.</param>
    /// <exception cref="IOException">The bytes are not a dictionary.</exception>
    public BlockDecoder(ReadOnlySpan<byte> dictionary) =>
        _dictionary = dictionary.IsEmpty ? null : ZstandardDictionary.Create(dictionary, BlockEncoder.Level);

    /// <summary>Valid until the decoder is disposed.</summary>
    public ReadOnlyMemory<byte> Dictionary => _dictionary?.Data ?? default;

    /// <summary>
    /// False unless the checksum is right and the block has exactly as many bytes as <paramref name="frames"/>. Needs
    /// at most a window of memory, whatever the block claims.
    /// </summary>
    public bool TryDecode(ReadOnlySpan<byte> stored, Span<byte> frames)
    {
        if (!HistorySegmentLayout.IsSealed(stored))
        {
            return false;
        }

        ZstandardDecoder decoder = Rent();
        if (!TryDecode(decoder, stored[HistorySegmentLayout.ChecksumBytes..], frames))
        {
            decoder.Dispose();
            return false;
        }

        decoder.Reset();
        Return(decoder);
        return true;
    }

    /// <summary>No other thread may be decoding.</summary>
    public void Dispose()
    {
        Array.ForEach(_idle, static decoder => decoder?.Dispose());
        _dictionary?.Dispose();
    }

    private static bool TryDecode(ZstandardDecoder decoder, ReadOnlySpan<byte> compressed, Span<byte> frames)
    {
        try
        {
            return decoder.Decompress(compressed, frames, out int consumed, out int written) == OperationStatus.Done
                && consumed == compressed.Length && written == frames.Length;
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException)
        {
            // The block asks for another dictionary, or for a larger window.
            return false;
        }
    }

    private ZstandardDecoder Rent()
    {
        for (int slot = 0; slot < _idle.Length; slot++)
        {
            if (Interlocked.Exchange(ref _idle[slot], null) is { } idle)
            {
                return idle;
            }
        }

        return _dictionary is null
            ? new ZstandardDecoder(HistorySegmentLayout.WindowBits)
            : new ZstandardDecoder(_dictionary, HistorySegmentLayout.WindowBits);
    }

    private void Return(ZstandardDecoder decoder)
    {
        for (int slot = 0; slot < _idle.Length; slot++)
        {
            if (Interlocked.CompareExchange(ref _idle[slot], decoder, null) is null)
            {
                return;
            }
        }

        decoder.Dispose();
    }
}
