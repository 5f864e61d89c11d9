using System.Buffers;

namespace Keelson.Store.SnapshotFiles;

/// <summary>
/// The pages of a file in the order of their ids. While measuring, it only counts them. Otherwise it holds the bytes
/// that were appended and not yet taken, which are at most a page with its overflow per entry.
/// </summary>
internal sealed class BoltPageStream(bool measuring)
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private int _readBytes;

    public bool Measuring => measuring;

    /// <summary>The id of the next page; at the end, the first id after the file.</summary>
    public long NextPage { get; private set; }

    public bool IsEmpty => _readBytes == _bytes.WrittenCount;

    /// <summary>
    /// Appends a page of <paramref name="used"/> bytes, header included, with as many overflow pages as it needs. The
    /// caller fills <paramref name="page"/>, which is zero and empty when measuring.
    /// </summary>
    public long Append(int used, ushort flags, int count, out Span<byte> page)
    {
        long id = NextPage;
        long pages = BoltFormat.Pages(used);
        NextPage += pages;
        page = default;
        if (!measuring)
        {
            int length = checked((int)(pages * BoltFormat.PageBytes));
            page = _bytes.GetSpan(length)[..length];
            page.Clear();
            BoltFormat.WriteHeader(page, id, flags, count, pages - 1);
            _bytes.Advance(length);
        }

        return id;
    }

    /// <summary>Moves bytes out in order; returns their number.</summary>
    public int Take(Span<byte> destination)
    {
        int length = Math.Min(destination.Length, _bytes.WrittenCount - _readBytes);
        _bytes.WrittenSpan.Slice(_readBytes, length).CopyTo(destination);
        _readBytes += length;
        if (IsEmpty)
        {
            _bytes.ResetWrittenCount();
            _readBytes = 0;
        }

        return length;
    }
}
