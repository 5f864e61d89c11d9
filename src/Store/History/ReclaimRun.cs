using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>Chooses adjacent segments that are worth merging into one.</summary>
internal static class ReclaimRun
{
    /// <summary>The maximum number of segments to merge, so that a pass stays short.</summary>
    public const int SegmentsMax = 8;

    /// <summary>A segment with less live data than this fraction of a full one is merged with its neighbour.</summary>
    private const int SmallDivisor = 4;

    /// <summary>
    /// In a thorough pass, a segment has much garbage if its live bytes are less than this many times the garbage.
    /// </summary>
    private const int LivePartsThorough = 7;

    /// <summary>Garbage below this fraction of a full segment does not justify a new file.</summary>
    private const int ClosingDivisor = 4096;

    /// <summary>
    /// The oldest adjacent segments of which one is mostly garbage (in a thorough pass: more than an eighth, or it
    /// could be compressed), or several are small; empty if there are none.
    /// </summary>
    public static ReadOnlySpan<HistorySegment> Choose(
        HistoryStore history, Revision compactRevision, bool thorough = false)
    {
        // Segments with frames still in memory must wait.
        HistoryView view = history.View;
        ReadOnlySpan<HistorySegment> segments = view.Segments.AsSpan(0, view.TailSegment);
        for (int start = 0; start < segments.Length && IsReady(segments[start], compactRevision); start++)
        {
            ReadOnlySpan<HistorySegment> run = Extend(segments[start..], compactRevision, history, thorough);
            if (run.Length > 1 || (run.Length == 1 && IsWorthCopying(run[0], history, thorough)))
            {
                return run;
            }
        }

        return [];
    }

    /// <summary>Whether a thorough pass would free space in the open segment if it were closed.</summary>
    public static bool IsWorthClosing(HistorySegment open, HistoryStore history) =>
        !open.IsClosed
        && ((history.IsCompressing && open.Written.IsPlain)
            || (HasMuchGarbage(open, thorough: true)
                && open.DeadBytes > history.Options.SegmentBytesMax / ClosingDivisor));

    private static ReadOnlySpan<HistorySegment> Extend(
        ReadOnlySpan<HistorySegment> segments, Revision compactRevision, HistoryStore history, bool thorough)
    {
        int full = history.Options.SegmentBytesMax;
        long live = 0;
        long bytes = 0;
        int count = 0;
        foreach (HistorySegment segment in segments)
        {
            live += Live(segment);
            bytes += segment.End;
            // The garbage count is an estimate, so the sum of the files limits the result too.
            bool fits = count == 0 || (live <= full && bytes <= HistorySegmentLayout.SegmentBytesCeiling);
            bool isWorthIt = IsWorthCopying(segment, history, thorough) || Live(segment) < full / SmallDivisor;
            if (count == SegmentsMax || !fits || !isWorthIt || !IsReady(segment, compactRevision))
            {
                break;
            }

            count++;
        }

        return segments[..count];
    }

    /// <summary>The segment is complete on disk, and no watch can still need its events.</summary>
    private static bool IsReady(HistorySegment segment, Revision compactRevision) =>
        segment is { IsClosed: true, Written.HasFooter: true } && segment.Last <= compactRevision;

    private static bool IsWorthCopying(HistorySegment segment, HistoryStore history, bool thorough) =>
        HasMuchGarbage(segment, thorough) || (thorough && history.IsCompressing && segment.Written.IsPlain);

    private static bool HasMuchGarbage(HistorySegment segment, bool thorough) =>
        Live(segment) < segment.DeadBytes * (thorough ? LivePartsThorough : 1);

    private static long Live(HistorySegment segment) =>
        Math.Max(0, segment.End - HistorySegmentLayout.HeaderBytes - segment.DeadBytes);
}
