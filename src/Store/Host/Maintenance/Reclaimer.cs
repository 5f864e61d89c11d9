using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.History;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Frees the disk space of versions that compaction removed. Runs on the maintenance thread in small steps.
/// </summary>
/// <remarks>
/// <para>
/// Files are append-only, so removed versions leave garbage in them. A history segment that is more than half garbage
/// is copied into a new segment without it, together with its small neighbours. A sparse tree segment is passed to the
/// next checkpoint, which writes its live pages elsewhere.
/// </para>
/// <para>
/// Example: segments 4 and 5 hold 64 MiB each, of which 10 and 20 MiB are live. The pass writes a new segment of 30
/// MiB. The old files are removed after two more checkpoints, when neither root refers to them, and after the last
/// reader that uses them has left.
/// </para>
/// </remarks>
internal sealed class Reclaimer
{
    /// <summary>
    /// In a thorough pass a segment is rewritten if its garbage fraction is more than 1 in this many.
    /// </summary>
    private const int SparseDivisorThorough = 8;

    /// <summary>A store at rest tolerates this fraction of its live pages as garbage.</summary>
    private const int RestingDivisor = 3;

    private const int RootSlotCount = 2;

    /// <summary>Well below a request's timeout, also on a disk that reads leaves slowly.</summary>
    private const long SliceMillisecondsMax = 1000;

    private readonly StoreParts _parts;
    private readonly Func<StoreState> _published;
    private readonly Action _betweenPieces;
    private readonly DiskReserve _reserve;
    private readonly VersionFinder _versions;
    private readonly SegmentFiles _files;
    private HistoryReclaim? _copying;
    private HistoryReclaim? _replaced;
    private int _rootsSinceReplaced;
    private long _lookups;
    private long? _copiedMark;

    /// <param name="reserve">Whether the disk has space for a copy.</param>
    /// <param name="betweenPieces">Called between pieces, for work that must not wait for a whole pass.</param>
    public Reclaimer(StoreParts parts, Func<StoreState> published, DiskReserve reserve, Action betweenPieces)
    {
        _reserve = reserve;
        _parts = parts;
        _published = published;
        _betweenPieces = betweenPieces;
        _versions = new VersionFinder(parts.Pages);
        _files = new SegmentFiles(parts.Disk);
    }

    /// <summary>Passes completed.</summary>
    public int Passes { get; private set; }

    /// <summary>Whether a pass has paused, and the next <see cref="TryFinishPass"/> continues it.</summary>
    public bool IsCopying => _copying is not null;

    /// <summary>
    /// Begins a pass if one is worthwhile and the files of the last one are gone. All compacted versions must be
    /// trimmed before, since the tree decides which frames are live.
    /// </summary>
    /// <param name="readableFrom">The oldest revision that a reader or a watch may still want.</param>
    /// <param name="thorough">Also copies segments with little garbage.</param>
    public void BeginPass(Revision readableFrom, bool thorough)
    {
        if (readableFrom.Value > 0 && _replaced is null
            && HistoryReclaim.TryBegin(_parts.History, readableFrom, IsLive, thorough) is { } pass
            && _reserve.Fits(pass.BytesExpected))
        {
            _copying = pass;
        }
    }

    /// <summary>Copies all remaining slices, if a pass has begun.</summary>
    public void FinishPass(IClock clock)
    {
        while (IsCopying)
        {
            TryFinishPass(clock, out _);
        }
    }

    /// <summary>Copies the next slice, if a pass has begun. Returns false while the pass is not complete.</summary>
    /// <param name="hasReplaced">Whether segments were replaced; the next checkpoint makes that durable.</param>
    public bool TryFinishPass(IClock clock, out bool hasReplaced)
    {
        hasReplaced = false;
        if (_copying is not { } pass)
        {
            return true;
        }

        try
        {
            if (_copiedMark is null && !CopySlice(pass, clock))
            {
                return false;
            }
        }
        catch (DiskException) when (_files.IsFull)
        {
            _files.Abandon();
            // An earlier slice may have made the file.
            Array.ForEach([.. pass.Files.Intersect(_parts.Disk.List())], _parts.Disk.Delete);
            pass.Dispose();
            _copying = null;
            return true;
        }

        // Readers of older states may still need frames that the newest state does not, so they must finish first.
        _copiedMark ??= _parts.Epochs.Mark();
        if (!_parts.Epochs.HasPassed(_copiedMark.Value))
        {
            return false;
        }

        _copiedMark = null;
        _copying = null;
        pass.Complete();
        pass.Dispose();
        _replaced = pass;
        _rootsSinceReplaced = 0;
        Passes++;
        hasReplaced = true;
        return true;
    }

    /// <summary>
    /// Returns whether the copy is complete. In a large tree each lookup reads a leaf, so a whole pass can take a
    /// minute, in which writes would wait for their checkpoint.
    /// </summary>
    private bool CopySlice(HistoryReclaim pass, IClock clock)
    {
        _lookups = 0;
        long end = clock.MonotonicMilliseconds + SliceMillisecondsMax;
        bool hasMore = true;
        while (hasMore && _lookups <= _parts.Tuning.CheckpointRequests / 2 && clock.MonotonicMilliseconds < end)
        {
            hasMore = pass.TryTake(out HistoryWrite write);
            if (!write.Bytes.IsEmpty)
            {
                _files.Write(write.FileName, write.Offset, write.Bytes);
            }

            _betweenPieces();
        }

        _files.Sync();
        return !hasMore;
    }

    /// <summary>Whether further checkpoints free the files that the last pass replaced.</summary>
    public bool AwaitsCheckpoints => _replaced is { IsUnread: true };

    /// <summary>The unfinished copy, or replaced files that readers of an older view may still open.</summary>
    public IEnumerable<string> GuardedFiles => _copying?.Files ?? _replaced?.OldFiles ?? [];

    /// <summary>
    /// Called after each checkpoint. After the second one since a pass, no root refers to the replaced files. Once no
    /// reader uses them either, they are closed, which frees their disk space.
    /// </summary>
    public void Checkpointed()
    {
        if (_replaced is { IsUnread: true } && ++_rootsSinceReplaced >= RootSlotCount)
        {
            _replaced.CloseOldFiles();
            _replaced = null;
        }
    }

    /// <summary>
    /// The closed tree segments that the next checkpoint should rewrite, limited by the free disk space.
    /// </summary>
    /// <param name="thorough">Also rewrites small segments and those with little garbage.</param>
    public IReadOnlySet<int> SparseTreeSegments(bool thorough)
    {
        HashSet<int> sparse = [];
        long moved = 0;
        foreach (TreeSegment segment in _parts.Pages.Segments)
        {
            bool isSparse = thorough
                ? segment.Bytes - segment.LiveBytes > segment.Bytes / SparseDivisorThorough
                : segment.IsSparse && segment.Bytes >= _parts.Tuning.SparseTreeSegmentBytesMin;
            if (isSparse && segment.LiveBytes > 0 && _reserve.Fits(moved + segment.LiveBytes))
            {
                sparse.Add(segment.Number);
                moved += segment.LiveBytes;
            }
        }

        return sparse;
    }

    /// <summary>
    /// Whether a store that is idle or closing should rewrite its tree files. Random keys make each checkpoint of a
    /// load write most leaves again, and no later checkpoint may come that would free the old ones.
    /// </summary>
    /// <param name="writtenBytes">
    /// What the store has written since it was opened. A short run does not pay for a large tree.
    /// </param>
    public bool IsTreeWorthRewriting(long writtenBytes)
    {
        long live = 0;
        long garbage = 0;
        foreach (TreeSegment segment in _parts.Pages.Segments)
        {
            live += segment.LiveBytes;
            garbage += segment.Bytes - segment.LiveBytes;
        }

        return garbage > Math.Max(live / RestingDivisor, _parts.Tuning.SparseTreeSegmentBytesMin)
            && writtenBytes > 0 && live <= Math.Max(writtenBytes, _parts.Tuning.TreeSegmentBytes);
    }

    private bool IsLive(HistoryFrame frame)
    {
        _lookups++;
        bool read = KeyValueView.TryRead(frame.KeyValue, out KeyValueView keyValue);
        return read && _versions.Exists(_published().Keys, keyValue.Key, frame.Revision);
    }
}
