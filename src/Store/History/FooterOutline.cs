using Keelson.Base.Codec;

namespace Keelson.Store.History;

/// <summary>
/// What stays in memory of a segment's footer, about a hundredth of it: where its parts begin, and their checksums. A
/// reader then needs only one part, so a read costs the same when the footers of all segments outgrow the cache.
/// </summary>
/// <remarks>A part also has the first entry of the next one, which tells where its last block ends.</remarks>
internal sealed class FooterOutline
{
    public const int PartEntries = 120;

    private readonly bool _isCompressed;
    private readonly byte[] _firsts;
    private readonly uint[] _checksums;

    /// <param name="index">The whole index, which the caller has checked.</param>
    public FooterOutline(SparseIndexView index)
    {
        EntryCount = index.Count;
        _isCompressed = index.IsCompressed;
        _checksums = new uint[(index.Count + PartEntries - 1) / PartEntries];
        _firsts = new byte[_checksums.Length * EntryBytes];
        for (int part = 0; part < _checksums.Length; part++)
        {
            (int offset, int length) = Locate(part);
            index.Bytes.Slice(offset, EntryBytes).CopyTo(_firsts.AsSpan(part * EntryBytes));
            _checksums[part] = Crc32C.Compute(index.Bytes.Slice(offset, length));
        }
    }

    public int EntryCount { get; }

    /// <summary>The first entry of each part.</summary>
    public SparseIndexView Parts => new(_firsts, _isCompressed);

    private int EntryBytes => SparseIndexView.EntryBytesOf(_isCompressed);

    /// <summary>Where a part lies within the footer's entries, in bytes.</summary>
    public (int Offset, int Length) Locate(int part)
    {
        int first = part * PartEntries;
        return (first * EntryBytes, Math.Min(PartEntries + 1, EntryCount - first) * EntryBytes);
    }

    public bool IsIntact(int part, ReadOnlySpan<byte> entries) => Crc32C.Compute(entries) == _checksums[part];
}
