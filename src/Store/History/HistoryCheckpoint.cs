using Keelson.Base;

namespace Keelson.Store.History;

/// <summary>
/// Writes the history up to a batch boundary to disk, in pieces, while the owner continues to append. On the
/// maintenance thread: perform every write, sync <see cref="Files"/> and the directory, call <see cref="Complete"/>,
/// then write the root.
/// </summary>
/// <remarks>
/// Only bytes after the last completed checkpoint are written, so no data that a root refers to changes. The written
/// bytes do not depend on when checkpoints are taken.
/// </remarks>
internal sealed class HistoryCheckpoint
{
    private readonly HistoryStore _history;
    private readonly HistoryPosition _position;
    private readonly List<string> _files = [];
    private HistorySegment? _segment;
    private int _offset;
    private byte[] _footer = [];

    /// <param name="position">
    /// The batch boundary up to which the checkpoint writes, from <see cref="HistoryStore.Position"/>.
    /// </param>
    public HistoryCheckpoint(HistoryStore history, HistoryPosition position)
    {
        _history = history;
        _position = position;
        HistoryPosition durable = history.Durable;
        Invariant.Require(position.Segment >= durable.Segment && position.Revision >= durable.Revision);
        HistorySegment[] segments = history.View.Segments;
        _segment = durable.Segment == 0
            ? segments.FirstOrDefault(segment => segment.Index is not null)
            : segments.Single(segment => segment.Id == durable.Segment);
        _offset = durable.Offset;
    }

    /// <summary>The files written so far, which must be synced before <see cref="Complete"/>.</summary>
    public IReadOnlyList<string> Files => _files;

    /// <summary>The next write; false when there is none left.</summary>
    public bool TryTake(out HistoryWrite write)
    {
        while (_segment is { } segment && _position.Segment != 0)
        {
            bool isLast = segment.Id == _position.Segment;
            int end = isLast ? _position.Offset : segment.End;
            if (_offset < end)
            {
                write = TakeFrames(segment, end);
                return true;
            }

            if (isLast)
            {
                break;
            }

            if (TryTakeFooter(segment, out write))
            {
                return true;
            }

            // The segments after the last checkpoint were opened by the owner, one after the other.
            HistoryView view = _history.View;
            _segment = view.Segments[view.IndexOf(segment) + 1];
            _offset = 0;
            _footer = [];
        }

        write = default;
        return false;
    }

    /// <summary>Called when all writes are durable; returns the state for the next root.</summary>
    public HistoryState Complete()
    {
        Invariant.Require(!TryTake(out _));
        foreach (HistorySegment segment in _history.View.Segments)
        {
            // A position before the first frame is in no segment. Segments opened since then have no footer on disk
            // yet.
            if (segment.Id == _position.Segment || _position.Segment == 0)
            {
                break;
            }

            // The footer is on disk now, and its blocks are cached like any other.
            segment.Index = null;
        }

        return _history.Complete(_position);
    }

    private HistoryWrite TakeFrames(HistorySegment segment, int end)
    {
        HistoryView view = _history.View;
        int index = view.FindChunk(segment, _offset);
        Invariant.Require(index >= 0);
        HistoryChunk chunk = view.Chunks[index];
        int length = Math.Min(Math.Min(chunk.End, end) - _offset, _history.Options.WriteBytesMax);
        Invariant.Require(length > 0);
        return Take(segment, chunk.Slice(_offset, length));
    }

    private bool TryTakeFooter(HistorySegment segment, out HistoryWrite write)
    {
        if (_footer.Length == 0)
        {
            Invariant.Require(segment.IsClosed && segment.Index is not null);
            _footer = HistorySegmentLayout.EncodeFooter(segment.Id, segment.Index.View);
        }

        ReadOnlySpan<byte> rest = _footer.AsSpan(_offset - segment.End);
        write = rest.IsEmpty
            ? default
            : Take(segment, rest[..Math.Min(rest.Length, _history.Options.WriteBytesMax)]);
        return !rest.IsEmpty;
    }

    private HistoryWrite Take(HistorySegment segment, ReadOnlySpan<byte> bytes)
    {
        if (_files.Count == 0 || _files[^1] != segment.FileName)
        {
            _files.Add(segment.FileName);
        }

        var write = new HistoryWrite { FileName = segment.FileName, Offset = _offset, Bytes = bytes };
        _offset += bytes.Length;
        return write;
    }
}
