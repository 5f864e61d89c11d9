using System.Runtime.CompilerServices;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// An immutable list of segments and memory chunks, in order of revision. A change publishes a new view first, and then
/// retires what only the old one refers to.
/// </summary>
internal sealed class HistoryView(HistorySegment[] segments, HistoryChunk[] chunks)
{
    // Computed at first use. Readers that race store the same number.
    private int _tailSegment = -1;

    public HistorySegment[] Segments { get; } = segments;

    public HistoryChunk[] Chunks { get; } = chunks;

    /// <summary>The last segment that begins at or before <paramref name="revision"/>, or -1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int FindSegment(ChangeRevision revision)
    {
        int low = -1;
        int high = Segments.Length;
        while (high - low > 1)
        {
            int middle = (low + high) / 2;
            (low, high) = Segments[middle].First <= revision ? (middle, high) : (low, middle);
        }

        return low;
    }

    /// <summary>The last chunk that begins at or before <paramref name="revision"/>, or -1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int FindChunk(ChangeRevision revision)
    {
        int low = -1;
        int high = Chunks.Length;
        while (high - low > 1)
        {
            int middle = (low + high) / 2;
            (low, high) = Chunks[middle].First <= revision ? (middle, high) : (low, middle);
        }

        return low;
    }

    /// <summary>The index of this segment; -1 if it was reclaimed.</summary>
    public int IndexOf(HistorySegment segment)
    {
        // Several segments may begin at the same revision if they have only batch ends.
        for (int at = FindSegment(segment.First); at >= 0 && Segments[at].First == segment.First; at--)
        {
            if (ReferenceEquals(Segments[at], segment))
            {
                return at;
            }
        }

        return -1;
    }

    /// <summary>
    /// The chunk that contains this offset, or that ends there as the last one of its segment; otherwise -1.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int FindChunk(HistorySegment segment, int offset)
    {
        int at = FindLastChunkAt(segment, offset);
        return at >= 0 && ReferenceEquals(Chunks[at].Segment, segment) && offset <= Chunks[at].End ? at : -1;
    }

    /// <summary>
    /// The end of the part that is read from disk, for the segment at this index. The rest is in the memory tail.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int DiskEnd(int index)
    {
        if (index == TailSegment)
        {
            return Chunks[0].FileOffset;
        }

        return index < TailSegment ? Segments[index].Written.End : 0;
    }

    /// <summary>
    /// The index of the segment in which the memory tail begins; without a tail, the number of segments.
    /// </summary>
    public int TailSegment => _tailSegment >= 0 ? _tailSegment : _tailSegment = FindTailSegment();

    private int FindTailSegment() => Chunks.Length == 0 ? Segments.Length : IndexOf(Chunks[0].Segment);

    private int FindLastChunkAt(HistorySegment segment, int offset)
    {
        // The owner opened the segments of the tail one after the other, so their ids ascend.
        int low = -1;
        int high = Chunks.Length;
        while (high - low > 1)
        {
            int middle = (low + high) / 2;
            HistoryChunk chunk = Chunks[middle];
            bool before = chunk.Segment.Id < segment.Id
                || (chunk.Segment.Id == segment.Id && chunk.FileOffset <= offset);
            (low, high) = before ? (middle, high) : (low, middle);
        }

        return low;
    }
}
