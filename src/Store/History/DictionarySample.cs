using System.IO.Compression;
using System.Runtime.InteropServices;

namespace Keelson.Store.History;

/// <summary>
/// Pieces of the frames that a new segment gets, from which its dictionary is trained. No other bytes may be added: a
/// dictionary has fragments of its sample, and a value must leave the disk with its segment.
/// </summary>
/// <param name="bytesMax">Further pieces are ignored.</param>
internal sealed class DictionarySample(int bytesMax)
{
    /// <summary>The number of pieces in a full sample.</summary>
    public const int Pieces = 128;

    /// <summary>A sample below this fraction of a full one is not worth the training.</summary>
    private const int SmallDivisor = 4;

    /// <summary>A dictionary has this fraction of its sample's size.</summary>
    private const int DictionaryDivisor = 8;

    /// <summary>The least that Zstandard trains.</summary>
    private const int DictionaryBytesMin = 256;

    private readonly List<byte> _bytes = [];
    private readonly List<int> _lengths = [];
    private int _ended;

    public int PieceBytes => bytesMax / Pieces;

    /// <summary>Whether a segment with so many bytes of frames should get a dictionary.</summary>
    public bool IsWorthTaking(long frameBytes) =>
        frameBytes >= Math.Max(bytesMax / SmallDivisor, DictionaryDivisor * DictionaryBytesMin);

    /// <summary>Adds bytes to the current piece.</summary>
    public void Add(ReadOnlySpan<byte> bytes) =>
        _bytes.AddRange(bytes[..Math.Min(bytes.Length, bytesMax - _bytes.Count)]);

    public void EndPiece()
    {
        if (_bytes.Count > _ended)
        {
            _lengths.Add(_bytes.Count - _ended);
            _ended = _bytes.Count;
        }
    }

    /// <summary>Returns the dictionary; empty if the sample is too small, or does not compress.</summary>
    public byte[] Train()
    {
        ReadOnlySpan<byte> bytes = CollectionsMarshal.AsSpan(_bytes)[.._ended];
        if (!IsWorthTaking(bytes.Length) || !BlockEncoder.Shrinks(bytes))
        {
            return [];
        }

        try
        {
            int size = Math.Min(bytes.Length / DictionaryDivisor, HistorySegmentLayout.DictionaryBytesMax);
            return ZstandardDictionary.Train(bytes, CollectionsMarshal.AsSpan(_lengths), size);
        }
        catch (IOException)
        {
            // The trainer has found nothing to keep. The blocks are then compressed without a dictionary.
            return [];
        }
    }
}
