using Keelson.Base;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>Converts between segments and the table of them that a root persists.</summary>
internal static class HistorySegments
{
    public static HistorySegment[] FromState(HistoryState state)
    {
        // Without an open segment, the next frame begins a new one (see HistoryState.WithoutOpen).
        bool hasOpen = state.Position.Segment != 0;
        var segments = new HistorySegment[state.Segments.Length];
        for (int at = 0; at < segments.Length; at++)
        {
            SegmentState row = state.Segments[at];
            bool isClosed = at < segments.Length - 1 || !hasOpen;
            segments[at] = new HistorySegment(row.Id, row.First)
            {
                Last = row.Last,
                End = row.End,
                DeadBytes = row.DeadBytes,
                IsClosed = isClosed,
                Written = row.Written(isClosed ? null : state.OpenIndex),
            };
        }

        Invariant.Require(
            !hasOpen || (segments[^1].Id == state.Position.Segment && segments[^1].End == state.Position.Offset));
        return segments;
    }

    /// <summary>The table as of a batch boundary. The segment with that boundary counts as open.</summary>
    public static HistoryState ToState(HistoryView view, HistoryPosition position, ulong nextSegment)
    {
        List<SegmentState> rows = [];
        foreach (HistorySegment segment in view.Segments)
        {
            bool isOpen = segment.Id == position.Segment;
            if (position.Segment == 0)
            {
                break;
            }

            WrittenPart written = segment.Written;
            int end = isOpen ? position.Offset : segment.End;
            Invariant.Require(written.End == end && written.HasFooter != isOpen);
            Revision last = isOpen ? position.Revision : segment.Last;
            long dead = Math.Min(segment.DeadBytes, end - HistorySegmentLayout.HeaderBytes);
            rows.Add(new SegmentState(segment.Id, segment.First, last, end, dead)
            {
                CompressedEnd = written.IsCompressed ? written.StoredEnd : 0,
            });
            nextSegment = Math.Max(nextSegment, segment.Id + 1);
            if (written.Index is { } index)
            {
                return new HistoryState
                {
                    Segments = [.. rows],
                    OpenIndex = index,
                    Position = position,
                    NextSegment = nextSegment,
                };
            }
        }

        Invariant.Require(rows.Count == 0);
        return HistoryState.Empty with { Position = position, NextSegment = nextSegment };
    }
}
