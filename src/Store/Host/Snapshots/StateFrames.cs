using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.CatchUp;
using Keelson.Store.History;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// The part of a snapshot's history that another member lacks: all versions that compaction retains, and above the
/// compact revision also the batch ends, so that both members store the same bytes there.
/// </summary>
internal sealed class StateFrames
{
    private readonly Snapshot _snapshot;
    private readonly StatePosition _held;
    private readonly Revision _compact;
    private readonly SnapshotHistory _frames;

    private StateFrames(Snapshot snapshot, StatePosition held)
    {
        _snapshot = snapshot;
        _held = held;
        _compact = new Revision(snapshot.State.CompactRevision);
        var cursor = new HistoryCursor(snapshot.History) { IncludeBatchEnds = true };
        if (!held.IsStart)
        {
            cursor.Seek(held.Last.Revision);
        }

        _frames = new SnapshotHistory(snapshot, snapshot.State.Revision, IsSent, cursor);
    }

    /// <summary>Takes the place of the tree in deciding which versions the compaction has kept.</summary>
    public VersionFilter? IsKept { get; set; }

    /// <summary>The next frame; valid until <see cref="Next"/>.</summary>
    public ReadOnlySpan<byte> Frame => _frames.FrameBytes;

    /// <summary>
    /// Starts after <paramref name="held"/> if the member can continue from there, otherwise at the beginning.
    /// </summary>
    /// <param name="held">The position that the other member has reached.</param>
    /// <param name="resumes">Whether it can continue from that position.</param>
    public static StateFrames After(Snapshot snapshot, StatePosition held, out bool resumes)
    {
        resumes = !held.IsStart && CanResume(snapshot, held);
        return new StateFrames(snapshot, resumes ? held : StatePosition.Start);
    }

    public bool Next() => _frames.Next();

    /// <summary>
    /// Keys deleted between that position and the compact revision leave no frame here, so the member could not learn
    /// of the deletion. A sender that has compacted less makes revisions readable whose versions the member lacks.
    /// </summary>
    private static bool CanResume(Snapshot snapshot, StatePosition held)
    {
        long compact = snapshot.State.CompactRevision;
        bool missesNothing = held.CompactRevision == compact
            || (held.CompactRevision < compact && held.Last.Main >= compact);
        bool isBehind = held.Last.Revision <= snapshot.State.Revision && held.BatchIndex <= snapshot.State.AppliedIndex;
        return missesNothing && isBehind && (held.BatchIndex.Value == 0 || HasBatch(snapshot, held));
    }

    /// <summary>Whether both histories have the same hash there: the other member's may be damaged.</summary>
    private static bool HasBatch(Snapshot snapshot, StatePosition held)
    {
        var cursor = new HistoryCursor(snapshot.History) { IncludeBatchEnds = true };
        cursor.Seek(held.BatchRevision);
        using EpochPin pin = snapshot.Enter();
        while (cursor.TryNext(held.BatchRevision, out HistoryFrame frame))
        {
            if (HistoryBatchEnd.TryRead(frame, out HistoryBatchEnd end) && end.Index >= held.BatchIndex)
            {
                return end.Index == held.BatchIndex && end.ChainHash == held.ChainHash;
            }
        }

        return false;
    }

    private bool IsSent(HistoryFrame frame, VersionVisibility tree)
    {
        if (!HistoryBatchEnd.TryRead(frame, out HistoryBatchEnd end))
        {
            return frame.Revision > _held.Last
                && (IsKept?.Invoke(frame, tree) ?? SnapshotHistory.IsKeptByCompaction(frame, tree, _compact));
        }

        // Reclaim removed most batch ends below the compact revision; the last one continues the hash chain. A batch
        // without changes has the revision of the one before it.
        bool isWanted = frame.Revision.Revision > _compact || end.Index == _snapshot.State.AppliedIndex;
        bool isNew = frame.Revision > _held.Last || end.Index > _held.BatchIndex;
        return isWanted && isNew && end.Index <= _snapshot.State.AppliedIndex;
    }
}
