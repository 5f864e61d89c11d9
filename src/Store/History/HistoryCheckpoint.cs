using Keelson.Base;

namespace Keelson.Store.History;

/// <summary>
/// Writes the history up to a batch boundary to disk, in pieces, while the owner continues to append. On the
/// maintenance thread: perform every write, sync <see cref="Files"/> and the directory, call <see cref="Complete"/>,
/// then write the root.
/// </summary>
/// <remarks>
/// Only bytes after the last completed checkpoint are written, so no data that a root refers to changes. The frames do
/// not depend on when checkpoints are taken. The blocks of a compressed segment do, since each checkpoint ends one.
/// </remarks>
internal sealed class HistoryCheckpoint : IDisposable
{
    private readonly HistoryStore _history;
    private readonly HistoryPosition _position;
    private readonly List<(HistorySegment Segment, WrittenPart Written)> _done = [];
    private readonly List<string> _files = [];
    private HistorySegment? _segment;
    private SegmentWriter? _writer;
    private int _offset;

    /// <param name="position">
    /// The batch boundary up to which the checkpoint writes, from <see cref="HistoryStore.Position"/>.
    /// </param>
    public HistoryCheckpoint(HistoryStore history, HistoryPosition position)
    {
        _history = history;
        _position = position;
        HistoryPosition durable = history.Durable;
        Invariant.Require(position.Segment >= durable.Segment && position.Revision >= durable.Revision);
        // A position before the first frame is in no segment.
        if (position.Segment != 0 && (position.Segment, position.Offset) != (durable.Segment, durable.Offset))
        {
            _segment = history.View.Segments.First(static segment => !segment.Written.HasFooter);
            Invariant.Require(durable.Segment == 0 || _segment.Id == durable.Segment);
        }
    }

    /// <summary>The files written so far, which must be synced before <see cref="Complete"/>.</summary>
    public IReadOnlyList<string> Files => _files;

    /// <summary>The next write; false when there is none left.</summary>
    public bool TryTake(out HistoryWrite write)
    {
        while (_segment is { } segment)
        {
            bool isLast = segment.Id == _position.Segment;
            int end = isLast ? _position.Offset : segment.End;
            SegmentWriter writer = _writer ??= Open(segment, end);
            if (writer.HasPiece)
            {
                write = writer.Take();
                return true;
            }

            if (_offset < end)
            {
                AddFrames(writer, segment, end);
            }
            else if (writer.Result is not { } written)
            {
                writer.Finish(closes: !isLast);
            }
            else
            {
                _done.Add((segment, written));
                CloseWriter();
                // The segments after the last checkpoint were opened by the owner, one after the other.
                HistoryView view = _history.View;
                _segment = isLast ? null : view.Segments[view.IndexOf(segment) + 1];
            }
        }

        write = default;
        return false;
    }

    /// <summary>Called when all writes are durable; returns the state for the next root.</summary>
    public HistoryState Complete()
    {
        Invariant.Require(_segment is null);
        foreach ((HistorySegment segment, WrittenPart written) in _done)
        {
            segment.Written = written;
        }

        return _history.Complete(_position);
    }

    public void Dispose() => CloseWriter();

    private void CloseWriter()
    {
        _writer?.Dispose();
        _writer = null;
    }

    private SegmentWriter Open(HistorySegment segment, int end)
    {
        _files.Add(segment.FileName);
        WrittenPart written = segment.Written;
        _offset = Math.Max(written.End, HistorySegmentLayout.HeaderBytes);
        if (written.End > 0)
        {
            bool compresses = written.IsCompressed && _offset < end;
            return SegmentWriter.Continue(
                segment, _history.Options, compresses ? _history.Blocks.TryReadDictionary(segment) : null);
        }

        return _history.IsCompressing
            ? SegmentWriter.BeginCompressed(segment, _history.Options, Sample(segment, end))
            : SegmentWriter.BeginPlain(segment, _history.Options);
    }

    /// <summary>Takes evenly spaced pieces of the frames that this checkpoint writes to a new segment.</summary>
    private DictionarySample Sample(HistorySegment segment, int end)
    {
        var sample = new DictionarySample(_history.Options.SampleBytes);
        if (sample.IsWorthTaking(end - _offset))
        {
            int step = Math.Max(sample.PieceBytes, (end - _offset) / DictionarySample.Pieces);
            for (int offset = _offset; offset < end; offset += step)
            {
                sample.Add(BytesAt(segment, offset, Math.Min(end, offset + sample.PieceBytes)));
                sample.EndPiece();
            }
        }

        return sample;
    }

    /// <summary>Adds frames of one chunk, until the writer has a piece.</summary>
    private void AddFrames(SegmentWriter writer, HistorySegment segment, int end)
    {
        ReadOnlySpan<byte> frames = BytesAt(segment, _offset, end);
        while (!frames.IsEmpty && !writer.HasPiece)
        {
            int length = HistoryFrameLayout.FrameBytes(frames);
            Invariant.Require(length > 0);
            if (writer.TryAdd(new HistoryFrame(frames[..length])))
            {
                frames = frames[length..];
                _offset += length;
            }
        }
    }

    /// <summary>The bytes from an offset up to <paramref name="end"/>, or to the end of their chunk.</summary>
    private ReadOnlySpan<byte> BytesAt(HistorySegment segment, int offset, int end)
    {
        HistoryView view = _history.View;
        int index = view.FindChunk(segment, offset);
        Invariant.Require(index >= 0);
        HistoryChunk chunk = view.Chunks[index];
        int length = Math.Min(chunk.End, end) - offset;
        Invariant.Require(length > 0);
        return chunk.Slice(offset, length);
    }
}
