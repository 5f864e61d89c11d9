using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.History;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// The versions of a snapshot in order of revision: all that a compaction at its compact revision retains, even if
/// older ones are not trimmed yet. Reads one chunk at a time.
/// </summary>
internal sealed class SnapshotHistory : IBackupVersions
{
    /// <summary>The chunk size. A larger frame gets a chunk of its own.</summary>
    private const int ChunkBytes = 256 * 1024;

    /// <summary>Frames per epoch pin: a pin delays the freeing of memory.</summary>
    private const int FramesPerPin = 4096;

    private readonly Snapshot _snapshot;
    private readonly HistoryCursor _cursor;
    private readonly VersionReader _versions;
    private readonly VersionFilter _filter;
    private readonly Revision _through;
    private byte[] _chunk = new byte[ChunkBytes];
    private int _filled;
    private int _position;
    private int _next;

    /// <param name="through">The last revision that is read.</param>
    /// <param name="filter">Which versions; <see cref="KeptByCompaction(Snapshot)"/> for a backup.</param>
    public SnapshotHistory(Snapshot snapshot, Revision through, VersionFilter filter)
        : this(snapshot, through, filter, new HistoryCursor(snapshot.History))
    {
    }

    /// <inheritdoc cref="SnapshotHistory(Snapshot, Revision, VersionFilter)"/>
    /// <param name="through">The last revision that is looked at.</param>
    /// <param name="cursor">Sets the start, and whether batch ends are included.</param>
    public SnapshotHistory(Snapshot snapshot, Revision through, VersionFilter filter, HistoryCursor cursor)
    {
        _snapshot = snapshot;
        _through = through;
        _filter = filter;
        _cursor = cursor;
        _versions = new VersionReader(snapshot.Pages);
        Scanned = new VisibleVersions(snapshot.Pages, new Revision(snapshot.State.CompactRevision));
    }

    /// <summary>For the revision about which the filter mostly asks; by default the compact revision.</summary>
    public VisibleVersions Scanned { get; init; }

    public ChangeRevision Revision => Frame.Revision;

    public bool IsTombstone => Frame.IsTombstone;

    public ReadOnlySpan<byte> Key => KeyOf(Frame);

    public int KeyValueLength => Frame.KeyValue.Length;

    /// <summary>The encoded KeyValue.</summary>
    public ReadOnlySpan<byte> KeyValue => Frame.KeyValue;

    /// <summary>The whole frame.</summary>
    public ReadOnlySpan<byte> FrameBytes => Frame.Bytes;

    private HistoryFrame Frame => new(_chunk.AsSpan(_position, _next - _position));

    public static SnapshotHistory KeptByCompaction(Snapshot snapshot)
    {
        var compact = new Revision(snapshot.State.CompactRevision);
        return new SnapshotHistory(
            snapshot, snapshot.State.Revision, (frame, tree) => IsKeptByCompaction(frame, tree, compact));
    }

    /// <summary>Whether a compaction at this revision retains the version.</summary>
    public static bool IsKeptByCompaction(HistoryFrame frame, VersionVisibility tree, Revision compact) =>
        frame.Revision.Revision > compact
        || (tree.IsVisible(frame, compact) && (!frame.IsTombstone || frame.Revision.Revision == compact));

    public bool Next()
    {
        if (_next == _filled && !Fill())
        {
            return false;
        }

        _position = _next;
        _next += HistoryFrameLayout.FrameBytes(_chunk.AsSpan(_position, _filled - _position));
        return true;
    }

    public void CopyKeyValue(Span<byte> destination) => Frame.KeyValue.CopyTo(destination);

    internal static ReadOnlySpan<byte> KeyOf(HistoryFrame frame)
    {
        bool isRead = KeyValueView.TryRead(frame.KeyValue, out KeyValueView keyValue);
        Invariant.Require(isRead);
        return keyValue.Key;
    }

    private bool Fill()
    {
        _filled = 0;
        _position = 0;
        _next = 0;
        bool more = true;
        while (more && _filled == 0)
        {
            using (EpochPin pin = _snapshot.Enter())
            {
                more = FillPinned();
            }

            _snapshot.Renew();
        }

        return _filled > 0;
    }

    private bool FillPinned()
    {
        var tree = new VersionVisibility(_versions, Scanned, _snapshot.NewestKeys);
        for (int visited = 0; visited < FramesPerPin && _filled < ChunkBytes; visited++)
        {
            if (!_cursor.TryNext(_through, out HistoryFrame frame))
            {
                return false;
            }

            if (_filter(frame, tree))
            {
                Append(frame.Bytes);
            }
        }

        return true;
    }

    private void Append(ReadOnlySpan<byte> frame)
    {
        if (_chunk.Length - _filled < frame.Length)
        {
            Array.Resize(ref _chunk, _filled + frame.Length);
        }

        frame.CopyTo(_chunk.AsSpan(_filled));
        _filled += frame.Length;
    }
}
