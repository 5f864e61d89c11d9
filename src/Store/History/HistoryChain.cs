using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// Recomputes the chain hash over frames in order, and compares it with the hash in each batch end. Reclaim removes
/// frames and batch ends below the compact revision, and a batch after such a gap cannot be checked.
/// </summary>
/// <remarks>
/// A batch can be checked if the last batch end is that of the previous batch. Reclaim keeps everything from its
/// compact revision on, so nothing is missing between a batch end and the end of its segment. Nothing is missing at the
/// start of the next segment either, unless that is a copy. A copy has a batch end only at its last revision, because
/// reclaim copies only segments that are wholly at or below the compact revision.
/// </remarks>
internal sealed class HistoryChain
{
    private HistoryBatchEnd? _before;
    private long _revisionBefore;
    private HistorySegment? _segment;
    private ulong _hash;
    private int _segmentsSince;

    /// <summary>
    /// A state transfer leaves out the batch ends up to this revision. A member that had stopped exactly there has its
    /// own ones, then a gap, and then the sender's.
    /// </summary>
    public long CompactRevision { get; init; }

    /// <summary>The number of batches that were checked.</summary>
    public long Checked { get; private set; }

    /// <summary>The number of batches after a gap, which were not checked.</summary>
    public long Skipped { get; private set; }

    /// <summary>The last batch end; null before the first.</summary>
    public HistoryBatchEnd? Last => _before;

    /// <summary>Called when frames were skipped.</summary>
    public void Break()
    {
        _before = null;
        _segment = null;
    }

    /// <summary>Adds the next frame, a change or a batch end. Returns what is wrong with it, or null.</summary>
    public string? Add(HistoryFrame frame, HistorySegment segment)
    {
        if (!ReferenceEquals(segment, _segment))
        {
            _segmentsSince += _segment is null ? 0 : 1;
            _segment = segment;
        }

        if (!frame.IsBatchEnd)
        {
            _hash = Hash64.Compute(frame.Bytes, _hash);
            return null;
        }

        ReadOnlySpan<byte> hashed =
            frame.Bytes.Slice(HistoryFrameLayout.MainOffset, HistoryFrameLayout.BatchEndHashedBytes);
        _hash = Hash64.Compute(hashed, _hash);
        if (!HistoryBatchEnd.TryRead(frame, out HistoryBatchEnd end))
        {
            return $"revision {frame.Revision}: expected a batch end of {HistoryFrameLayout.BatchEndBytes} bytes, "
                + $"found {frame.KeyValue.Length}";
        }

        string? error = Compare(end, frame.Revision, segment);
        (_before, _revisionBefore) = (end, frame.Revision.Main);
        _hash = end.ChainHash;
        _segmentsSince = 0;
        return error;
    }

    private string? Compare(HistoryBatchEnd end, ChangeRevision revision, HistorySegment segment)
    {
        bool isNeighbour = _before is { } before && IsNext(before.Index, end.Index);
        bool isInside = _before is not null && _segmentsSince == 0;
        bool isAcross = isNeighbour && _segmentsSince == 1 && (!segment.IsClosed || revision.Main < segment.Last.Value);
        bool isTransferGap = !isNeighbour && end.Index > _before?.Index && _revisionBefore <= CompactRevision;
        if (isTransferGap || (!isInside && !isAcross))
        {
            Skipped++;
            return null;
        }

        Checked++;
        if (!isNeighbour)
        {
            return $"revision {revision}: expected the end of entry {_before!.Value.Index.Value + 1}, "
                + $"found that of {end.Index}";
        }

        return _hash == end.ChainHash
            ? null
            : $"batch of entry {end.Index}, which ends at revision {revision.Main}: "
                + $"expected chain hash {end.ChainHash:x16}, found {_hash:x16}";
    }

    /// <summary>Batches from a restore belong to no log entry, and all have index 0.</summary>
    private static bool IsNext(LogIndex before, LogIndex index) =>
        index.Value == before.Value + 1 || (index.Value == 0 && before.Value == 0);
}
