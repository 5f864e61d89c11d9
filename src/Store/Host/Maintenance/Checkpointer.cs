using System.Diagnostics;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Writes checkpoints on the maintenance thread while batches are still applied, and removes files that no root refers
/// to.
/// </summary>
/// <remarks>
/// <para>
/// A checkpoint makes a state durable without the log. It writes the new history frames and syncs, then the dirty tree
/// pages and syncs, and finally one small root that refers to both, and syncs. Existing data is never overwritten, so a
/// crash at any point leaves the previous root valid.
/// </para>
/// <para>
/// Example: root-0 holds the state after entry 1000, and the new checkpoint holds the state after entry 5000. It is
/// written to root-1. A crash before that write is durable starts from entry 1000 and replays entries 1001 to 5000; a
/// crash after it starts from entry 5000. The next checkpoint overwrites root-0. The log before entry 1000 is removed
/// only when neither root needs it.
/// </para>
/// </remarks>
internal sealed class Checkpointer
{
    private readonly IDisk _disk;
    private readonly PageStore _pages;
    private readonly HistoryStore _history;
    private readonly StateMachine _machine;
    private readonly Action _betweenPieces;
    private readonly SegmentFiles _files;
    private readonly IStoreObserver? _observer;
    private readonly long _sparseBytesMin;
    private IReadOnlyList<RootRecord> _roots;

    /// <summary>No root, not even one whose write failed, names a tree segment after this one.</summary>
    private int _lastNamedSegment;

    /// <param name="parts">The store; its roots are the valid slots, newest first.</param>
    /// <param name="betweenPieces">Called between pieces, for work that must not wait for a whole checkpoint.</param>
    public Checkpointer(StoreParts parts, Action betweenPieces)
    {
        _disk = parts.Disk;
        _pages = parts.Pages;
        _history = parts.History;
        _machine = parts.Machine;
        _roots = parts.Roots;
        _betweenPieces = betweenPieces;
        _files = new SegmentFiles(_disk);
        _observer = parts.Observer;
        _sparseBytesMin = parts.Tuning.SparseTreeSegmentBytesMin;
        _lastNamedSegment = parts.LastInheritedSegment;
    }

    /// <summary>The log is needed after this entry: the last one that the older root has applied.</summary>
    public LogIndex LogNeededAfter => _roots.Count < 2 ? default : _roots[^1].State.AppliedIndex;

    /// <summary>The newest root's applied index; 0 before the first checkpoint. Any thread.</summary>
    public LogIndex CheckpointedIndex
    {
        get
        {
            IReadOnlyList<RootRecord> roots = Volatile.Read(ref _roots);
            return roots.Count == 0 ? default : roots[0].State.AppliedIndex;
        }
    }

    /// <summary>The newest root; null before the first checkpoint. Any thread.</summary>
    public RootRecord? NewestRoot => Volatile.Read(ref _roots) is [var newest, ..] ? newest : null;

    /// <summary>The valid roots, the newest first.</summary>
    public IReadOnlyList<RootRecord> Roots => _roots;

    /// <summary>Bytes that the last checkpoint wrote; 0 before the first.</summary>
    public long LastWrittenBytes { get; private set; }

    /// <summary>Bytes that all checkpoints and spills have written since the store was opened.</summary>
    public long WrittenBytes => _files.WrittenBytes;

    /// <summary>The tree segments that only spills of this store have written.</summary>
    private IEnumerable<TreeSegment> Spilled => _pages.Segments.Where(segment => segment.Number > _lastNamedSegment);

    private IEnumerable<TreeSegment> SparseSpilled =>
        Spilled.Where(segment => segment.IsSparse && segment.LiveBytes > 0 && segment.Bytes >= _sparseBytesMin);

    /// <summary>Pins the state to save. On the apply thread, between batches.</summary>
    /// <param name="relocate">
    /// Tree segments whose live pages are written anew, so that their files can be removed.
    /// </param>
    public CheckpointStart Begin(StoreState state, IReadOnlySet<int> relocate) => new(
        state,
        _history.Position,
        new TreeCheckpoint(
            _pages, [state.Keys, state.Leases, state.LeaseKeys, state.LeaseDeadlines, state.Settings], relocate))
    {
        AppliedRequests = _machine.AppliedRequests,
        AppliedBytes = _machine.AppliedBytes,
        CopiedLeafBytes = _machine.CopiedLeafBytes,
        DeletionBytes = _machine.LargeDeletions.WrittenBytes,
    };

    /// <summary>Like <see cref="Begin"/>. Only spilled pages move, since it takes a root to free other files.</summary>
    public CheckpointStart BeginSpill(StoreState state) =>
        Begin(state, SparseSpilled.Select(static segment => segment.Number).ToHashSet());

    /// <summary>Writes the checkpoint; returns when the new root is durable.</summary>
    public void Write(CheckpointStart start)
    {
        long started = Stopwatch.GetTimestamp();
        long writtenBefore = _files.WrittenBytes;
        CleanShutdownMarker.Delete(_disk);
        RootRecord root = Save(start);
        long committing = Stopwatch.GetTimestamp();
        _files.Write(RootSlots.FileName(root.Sequence), 0, root.Encode());
        _files.Sync();
        LastWrittenBytes = _files.WrittenBytes - writtenBefore;
        Volatile.Write(ref _roots, _roots.Count == 0 ? [root] : [root, _roots[0]]);
        _observer?.Checkpointed(Stopwatch.GetElapsedTime(started), Stopwatch.GetElapsedTime(committing));
    }

    /// <summary>
    /// Like <c>Write</c>, but returns false if the disk has filled up meanwhile. Nothing is changed then, and it can be
    /// retried.
    /// </summary>
    public bool TryWrite(CheckpointStart start) => TryUnlessFull(() => Write(start));

    /// <summary>
    /// Writes history and pages, so that they can leave memory, but no root. To a start this is an interrupted
    /// checkpoint. <see cref="RemoveUnnamedFiles"/> must wait for the next root. Returns false if there is no room.
    /// </summary>
    public bool TrySpill(CheckpointStart start, DiskReserve reserve)
    {
        using TreeCheckpoint tree = start.Tree;
        // Every page may change again before the next root. If that did not fit, nothing could free the spills' space.
        long treeBytes = Math.Max(LiveBytes(_pages.Segments), LiveBytes(NewestRoot?.DecodeTreeSegments() ?? []));
        bool fits = reserve.Fits(DiskReserve.WithOverhead(treeBytes) + LiveBytes(SparseSpilled));
        return fits && TryUnlessFull(() =>
        {
            WriteHistory(start.HistoryPosition);
            WritePages(tree);
            RemoveEmptySpilled();
        });
    }

    /// <summary>Closes and removes the files of a checkpoint that has met damage.</summary>
    public void Abandon() => _files.Abandon();

    /// <summary>Writes the newest root to the other slot too. No start needs the log before it then.</summary>
    public void RepeatRoot()
    {
        CleanShutdownMarker.Delete(_disk);
        RootRecord root = _roots[0] with { Sequence = _roots[0].Sequence + 1 };
        _files.Write(RootSlots.FileName(root.Sequence), 0, root.Encode());
        _files.Sync();
        Volatile.Write(ref _roots, [root, _roots[0]]);
    }

    /// <summary>
    /// Writes and syncs everything except the root. Until the root is written, a start does not see any of it.
    /// </summary>
    public RootRecord Save(CheckpointStart start)
    {
        Invariant.Require(!start.IsSpill);
        using TreeCheckpoint tree = start.Tree;
        HistoryState history = WriteHistory(start.HistoryPosition);
        IReadOnlyList<PageAddress> addresses = WritePages(tree);
        ForgetEmptySegments();
        _lastNamedSegment = _pages.LastSegment;
        StoreState state = start.State;
        TreeRoot[] trees = [state.Keys, state.Leases, state.LeaseKeys, state.LeaseDeadlines, state.Settings];
        return new RootRecord
        {
            Sequence = _roots.Count == 0 ? 0 : _roots[0].Sequence + 1,
            Lineage = _roots.Count == 0 ? 0 : _roots[0].Lineage,
            HasPatches = _pages.HasRecords,
            IsCompressing = _history.IsCompressing,
            State = state,
            Trees = [.. addresses.Zip(trees, static (address, tree) =>
                new SavedTree(address, tree.LiveCount, tree.EntryCount))],
            History = HistoryStateCodec.Encode(history),
            TreeSegments = TreeSegment.Encode(_pages.Segments),
        };
    }

    /// <summary>
    /// Removes history and tree files that neither root refers to: leftovers of an interrupted checkpoint, and replaced
    /// files.
    /// </summary>
    /// <param name="guarded">Files to keep in any case.</param>
    public void RemoveUnnamedFiles(IEnumerable<string> guarded)
    {
        HashSet<string> named = new(guarded, StringComparer.Ordinal);
        foreach (RootRecord root in _roots)
        {
            named.UnionWith(root.FileNames());
        }

        bool removed = false;
        foreach (string name in _disk.List())
        {
            if (RootRecord.MayName(name) && !named.Contains(name))
            {
                _disk.Delete(name);
                removed = true;
            }
        }

        if (removed)
        {
            _disk.Sync();
        }
    }

    private static long LiveBytes(IEnumerable<TreeSegment> segments) =>
        segments.Sum(static segment => segment.LiveBytes);

    /// <summary>This needs no sync: a start removes the files that a power failure has brought back.</summary>
    private void RemoveEmptySpilled()
    {
        foreach (TreeSegment segment in Spilled)
        {
            if (_pages.TryForget(segment.Number))
            {
                _disk.Delete(segment.FileName);
            }
        }
    }

    private bool TryUnlessFull(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (DiskException) when (_files.IsFull)
        {
            _files.Abandon();
            return false;
        }
    }

    private HistoryState WriteHistory(HistoryPosition position)
    {
        using var checkpoint = new HistoryCheckpoint(_history, position);
        while (checkpoint.TryTake(out HistoryWrite write))
        {
            _files.Write(write.FileName, write.Offset, write.Bytes);
            _betweenPieces();
        }

        _files.Sync();
        return checkpoint.Complete();
    }

    private IReadOnlyList<PageAddress> WritePages(TreeCheckpoint checkpoint)
    {
        while (checkpoint.TryTake(out PageWrite write))
        {
            if (!write.Bytes.IsEmpty)
            {
                _files.Write(write.File, write.Offset, write.Bytes.Span);
            }

            _betweenPieces();
        }

        _files.Sync();
        return checkpoint.Complete();
    }

    /// <summary>
    /// Forgets tree segments without a live page in either root; their files are removed two checkpoints later.
    /// </summary>
    private void ForgetEmptySegments()
    {
        foreach (TreeSegment segment in _pages.Segments)
        {
            if (segment.LiveBytes == 0 && _roots.All(root => !root.Reaches(segment)))
            {
                _pages.TryForget(segment.Number);
            }
        }
    }
}
