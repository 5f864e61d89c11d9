using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;

namespace Keelson.Processes;

/// <summary>Searches a file that a store has written, also within the compressed blocks of a history segment.</summary>
/// <remarks>It follows docs/formats/history.md, and uses none of the store's code.</remarks>
public static class StoredFile
{
    private const int HeaderBytes = 40;
    private const int DictionaryLengthOffset = 36;
    private const int ChecksumBytes = 4;
    private const int BlockBytesMax = 4 << 20;

    private static ReadOnlySpan<byte> CompressedSegmentStart => "KLSNHIST\u0002"u8;

    private static ReadOnlySpan<byte> ZstandardMagic => [0x28, 0xB5, 0x2F, 0xFD];

    /// <summary>
    /// The offset of the first compressed block that has the text, or else that of the text itself; -1 if the file does
    /// not have it. Changing the byte at that offset damages the text.
    /// </summary>
    public static int Find(ReadOnlySpan<byte> file, ReadOnlySpan<byte> text) =>
        file.StartsWith(CompressedSegmentStart) && FindBlock(file, text) is >= 0 and var block
            ? block
            : file.IndexOf(text);

    private static int FindBlock(ReadOnlySpan<byte> file, ReadOnlySpan<byte> text)
    {
        int length = BinaryPrimitives.ReadInt32LittleEndian(file[DictionaryLengthOffset..]);
        if (HeaderBytes + ChecksumBytes + length > file.Length)
        {
            // The store is still writing the file.
            return -1;
        }

        using ZstandardDictionary? dictionary =
            length == 0 ? null : ZstandardDictionary.Create(file.Slice(HeaderBytes + ChecksumBytes, length));
        using ZstandardDecoder decoder = dictionary is null ? new() : new(dictionary);
        byte[] frames = new byte[BlockBytesMax];
        for (int at = HeaderBytes + length; file[at..].IndexOf(ZstandardMagic) is >= 0 and var distance; at++)
        {
            at += distance;
            decoder.Reset();
            if (decoder.Decompress(file[at..], frames, out _, out int written) == OperationStatus.Done
                && frames.AsSpan(0, written).IndexOf(text) >= 0)
            {
                return at;
            }
        }

        return -1;
    }
}
