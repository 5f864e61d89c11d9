namespace Keelson.Store.History;

/// <summary>Where a block is: among the frames of its segment, and in the file.</summary>
internal readonly record struct BlockPlace(int Offset, int Length, int StoredOffset, int StoredLength)
{
    public int End => Offset + Length;

    /// <summary>A block that is not compressed is stored as its frames, and so has their length.</summary>
    public bool IsCompressed => StoredLength != Length;

    public bool IsPossible => !IsCompressed
        || (StoredLength > HistorySegmentLayout.ChecksumBytes && StoredLength < Length
            && Length <= HistorySegmentLayout.CompressedFramesBytesMax);

    /// <summary>The file offset of a frame of this block, or that of the block if it is compressed.</summary>
    public int StoredOffsetOf(int offset) => IsCompressed ? StoredOffset : StoredOffset + offset - Offset;
}
