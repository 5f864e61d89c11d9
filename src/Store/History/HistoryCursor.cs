using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>Walks the history in revision order, from segments into the memory tail. One thread at a time.</summary>
/// <remarks>
/// Guarantees: the cursor returns every frame from the sought revision on, in order and once, whatever checkpoints,
/// trims and reclaims do meanwhile. Frames that reclaim has removed are skipped. Each call is inside an epoch pin of
/// its own. The cursor therefore remembers a position and not memory, and checks whether the memory it last read is
/// still valid.
/// </remarks>
internal sealed class HistoryCursor(HistoryStore history)
{
    private HistoryView? _view;
    private HistorySegment? _segment;
    private int _offset;
    private int _segmentIndex;
    private int _chunkIndex;
    private HistoryBlock _block;

    // The last revision that was passed. It gives the position at the start, and when the current segment was
    // reclaimed.
    private ChangeRevision _passed = ChangeRevision.LastOf(new Revision(0));

    // Whether the position was found by revision. Frames that were passed before may then come first.
    private bool _isSearching = true;

    /// <summary>Whether batch ends are returned too. Members that catch up need them; watches do not.</summary>
    public bool IncludeBatchEnds { get; init; }

    /// <summary>The segment of the last frame; meaningful after one was found.</summary>
    public HistorySegment? Segment => _segment;

    /// <summary>Moves to the first frame of revision <paramref name="from"/> or later.</summary>
    public void Seek(Revision from)
    {
        _passed = ChangeRevision.LastOf(new Revision(from.Value - 1));
        _segment = null;
        _view = null;
    }

    /// <summary>
    /// Reads the next frame. False, without a change of position, if there is none up to revision
    /// <paramref name="upTo"/>, which must be that of a published root. The frame's bytes are valid until the pin ends.
    /// </summary>
    /// <exception cref="StoreDamageException">The next frame is damaged.</exception>
    public bool TryNext(Revision upTo, out HistoryFrame frame)
    {
        while (TryPeek(out ReadOnlySpan<byte> bytes))
        {
            frame = new HistoryFrame(bytes);
            ChangeRevision revision = frame.Revision;
            if (revision.Main > upTo.Value)
            {
                break;
            }

            _offset += bytes.Length;
            bool isBatchEnd = frame.IsBatchEnd;
            _isSearching &= revision <= _passed;
            if (_isSearching)
            {
                continue;
            }

            _passed = revision;
            if (IncludeBatchEnds || !isBatchEnd)
            {
                return true;
            }
        }

        frame = default;
        return false;
    }

    private bool TryPeek(out ReadOnlySpan<byte> frame)
    {
        HistoryView view = history.View;
        if (!ReferenceEquals(view, _view))
        {
            _view = view;
            Locate(view);
        }

        while (_segment is { } segment)
        {
            if (_chunkIndex >= 0 && _offset < view.Chunks[_chunkIndex].End)
            {
                frame = view.Chunks[_chunkIndex].From(_offset);
                frame = frame[..HistoryFrameLayout.FrameBytes(frame)];
                return true;
            }

            if (_chunkIndex < 0 && _offset < view.DiskEnd(_segmentIndex))
            {
                frame = PeekBlock(segment);
                return true;
            }

            if (!TryAdvance(view))
            {
                break;
            }
        }

        frame = default;
        return false;
    }

    private ReadOnlySpan<byte> PeekBlock(HistorySegment segment)
    {
        if (!_block.IsCurrent || !ReferenceEquals(_block.Segment, segment)
            || _offset < _block.Offset || _offset >= _block.End)
        {
            _block = history.Blocks.LoadAhead(segment, _offset);
        }

        return _block.FrameAt(_offset).Bytes;
    }

    /// <summary>Moves to the next chunk or segment; false at the end of the history.</summary>
    private bool TryAdvance(HistoryView view)
    {
        if (_chunkIndex >= 0 || _segmentIndex + 1 >= view.Segments.Length || view.DiskEnd(_segmentIndex + 1) == 0)
        {
            return TryEnterChunk(view, _chunkIndex + 1);
        }

        _segmentIndex++;
        _segment = view.Segments[_segmentIndex];
        _offset = HistorySegmentLayout.HeaderBytes;
        return true;
    }

    private bool TryEnterChunk(HistoryView view, int index)
    {
        if (index >= view.Chunks.Length)
        {
            return false;
        }

        _chunkIndex = index;
        _segment = view.Chunks[index].Segment;
        _offset = view.Chunks[index].FramesStart;
        return true;
    }

    private void Locate(HistoryView view)
    {
        _block = default;
        if (_segment is { } segment && view.IndexOf(segment) is var index and >= 0)
        {
            _segmentIndex = index;
            _chunkIndex = view.FindChunk(segment, _offset);
            return;
        }

        LocateRevision(view);
    }

    private void LocateRevision(HistoryView view)
    {
        _isSearching = true;
        _chunkIndex = view.FindChunk(_passed);
        if (_chunkIndex >= 0)
        {
            HistoryChunk chunk = view.Chunks[_chunkIndex];
            _segment = chunk.Segment;
            _offset = chunk.LowerBound(_passed);
            return;
        }

        _segmentIndex = Math.Max(view.FindSegment(_passed), 0);
        _segment = _segmentIndex < view.Segments.Length ? view.Segments[_segmentIndex] : null;
        if (_segment is null)
        {
            return;
        }

        if (view.DiskEnd(_segmentIndex) == 0)
        {
            TryEnterChunk(view, 0);
            return;
        }

        _offset = history.Blocks.Locate(_segment, _passed);
    }
}
