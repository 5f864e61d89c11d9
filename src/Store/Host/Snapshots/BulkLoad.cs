using System.Collections.Frozen;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Maintenance;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Loads a store from a backup or another member in portions, so that memory stays bounded: pages can only be written
/// at the end of a portion. A portion may end between any two changes, even within a revision, since nothing reads the
/// store before the load is complete.
/// </summary>
internal sealed class BulkLoad(StoreParts parts, WorkingState state)
{
    /// <summary>The tree segments up to this one may belong to a running store too.</summary>
    private readonly int _lastInherited = parts.Pages.LastSegment;

    private readonly Checkpointer _checkpointer = new(parts, betweenPieces: static () => { });
    private int _changes;
    private long _keyBytes;
    private long _bytesAtBegin;
    private long _bytesAtSave;

    /// <summary>Whether the portion must end before the next change.</summary>
    public bool IsFull =>
        _changes >= parts.Tuning.PortionChanges
        || state.RecordedBytes - _bytesAtBegin + _keyBytes >= parts.Tuning.PortionBytes;

    /// <param name="keyBytes">For a change that adds a key to the tree, but nothing to the history.</param>
    public void CountChange(int keyBytes = 0)
    {
        _changes++;
        _keyBytes += keyBytes;
    }

    /// <summary>Ends a portion. Returns true if everything so far was written to disk.</summary>
    /// <param name="published">What the working state has just published.</param>
    public bool End(StoreState published)
    {
        parts.Epochs.Collect();
        (_changes, _keyBytes) = (0, 0);
        _bytesAtBegin = state.RecordedBytes;
        bool isSaved = state.RecordedBytes - _bytesAtSave >= parts.Tuning.CheckpointBytes
            || parts.Pages.DirtyBytes >= 2 * parts.LeafBytesDue;
        if (isSaved)
        {
            _bytesAtSave = state.RecordedBytes;
            Save(published);
        }

        return isSaved;
    }

    /// <summary>Writes everything except the root, without which the store does not exist.</summary>
    public RootRecord Save(StoreState published)
    {
        TreeSegment[] own = [.. parts.Pages.Segments.Where(segment => segment.Number > _lastInherited)];
        RootRecord root = _checkpointer.Save(_checkpointer.Begin(published, ChooseSparse(own)));
        HashSet<int> kept = [.. parts.Pages.Segments.Select(static segment => segment.Number)];
        foreach (TreeSegment emptied in own.Where(segment => !kept.Contains(segment.Number)))
        {
            // No root on the disk has ever named this file.
            parts.Disk.Delete(emptied.FileName);
        }

        parts.History.Trim();
        parts.Pages.Evict();
        return root;
    }

    /// <summary>Writes everything and the root.</summary>
    public void Finish(StoreState published) =>
        _checkpointer.Write(_checkpointer.Begin(published, FrozenSet<int>.Empty));

    /// <summary>Leases in random order rewrite a leaf each, which would leave many times the tree as garbage.</summary>
    private HashSet<int> ChooseSparse(TreeSegment[] segments) =>
    [
        .. from segment in segments
           where segment.Bytes >= parts.Tuning.SparseTreeSegmentBytesMin && segment.LiveBytes > 0 && segment.IsSparse
           select segment.Number,
    ];
}
