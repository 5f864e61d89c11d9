using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>Where consecutive blocks of a segment begin and end, among its frames and in its file.</summary>
/// <param name="index">The whole sparse index, or a part of it.</param>
/// <param name="end">The offset after the last frame of these blocks.</param>
/// <param name="storedEnd">The file offset after the last of these blocks.</param>
internal readonly ref struct BlockTable(SparseIndexView index, int end, int storedEnd)
{
    public SparseIndexView Index { get; } = index;

    /// <summary>The offset after the last frame of the last block.</summary>
    public int End { get; } = end;

    public BlockPlace this[int entry] => Span(entry, entry);

    /// <summary>The blocks from <paramref name="first"/> through <paramref name="last"/>, taken as one.</summary>
    public BlockPlace Span(int first, int last)
    {
        bool hasNext = last + 1 < Index.Count;
        int offset = Index.Offset(first);
        int storedOffset = Index.StoredOffset(first);
        return new BlockPlace(
            offset,
            (hasNext ? Index.Offset(last + 1) : End) - offset,
            storedOffset,
            (hasNext ? Index.StoredOffset(last + 1) : storedEnd) - storedOffset);
    }

    /// <summary>The first revision of the next block.</summary>
    public ChangeRevision After(int entry) =>
        entry + 1 < Index.Count ? Index.Revision(entry + 1) : new ChangeRevision(long.MaxValue, 0);

    /// <summary>
    /// Whether the blocks cover a whole segment without a gap, and each has a possible size. Then no entry leads a
    /// reader outside, even if someone computed a checksum for wrong content.
    /// </summary>
    public bool IsValid()
    {
        const int HeaderBytes = HistorySegmentLayout.HeaderBytes;
        bool isValid = Index.Count > 0 && Index.Offset(0) == HeaderBytes && Index.StoredOffset(0) >= HeaderBytes;
        for (int entry = 0; isValid && entry < Index.Count; entry++)
        {
            // The lengths could overflow, so the offsets are compared first.
            bool hasNext = entry + 1 < Index.Count;
            isValid = Index.Offset(entry) < (hasNext ? Index.Offset(entry + 1) : End)
                && Index.StoredOffset(entry) < (hasNext ? Index.StoredOffset(entry + 1) : storedEnd)
                && this[entry].IsPossible;
        }

        return isValid;
    }
}
