using System.Runtime.CompilerServices;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// Reads many values inside one epoch pin, in any order. Ascending revisions are fastest, because they share block
/// reads and walk through each block once.
/// </summary>
internal ref struct HistoryReader
{
    private readonly HistoryStore _history;
    private readonly HistoryChunk[] _pending;
    private readonly HistoryView _view;
    private HistoryBlock _block;
    private ReadOnlySpan<byte> _rest;
    private ChangeRevision _passed;
    private int _segment;

    public HistoryReader(HistoryStore history)
    {
        _history = history;
        // Load in this order: a frame that has left the pending history is then in the view.
        _pending = history.Pending.Chunks;
        _view = history.View;
        _segment = -1;
    }

    /// <summary>The KeyValue bytes of one change.</summary>
    /// <exception cref="StoreDamageException">The frame is missing or damaged.</exception>
    public ReadOnlySpan<byte> Read(ChangeRevision revision)
    {
        if (_pending.Length > 0 && PendingHistory.Find(_pending, revision) is { IsEmpty: false } found)
        {
            return found[HistoryFrameLayout.HeaderBytes..];
        }

        int chunk = _view.FindChunk(revision);
        if (chunk >= 0)
        {
            ReadOnlySpan<byte> frame = _view.Chunks[chunk].Find(revision);
            return frame.IsEmpty
                ? throw HistoryDamage.Missing(_view.Chunks[chunk].Segment, _view.Chunks[chunk].FileOffset, revision)
                : frame[HistoryFrameLayout.HeaderBytes..];
        }

        if (!CanContinue(revision))
        {
            Load(revision);
        }

        return Walk(revision);
    }

    // A revision before the start of the next block can only be in the current one.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly bool CanContinue(ChangeRevision revision) =>
        !_rest.IsEmpty && revision > _passed && revision < _block.Next && _segment == _view.FindSegment(revision);

    private void Load(ChangeRevision revision)
    {
        int lastEnd = _segment >= 0 ? _block.End : 0;
        int lastSegment = _segment;
        _segment = _view.FindSegment(revision);
        if (_segment < 0)
        {
            throw new StoreDamageException(
                "history", 0, $"revision {revision}", _view.Segments.Length == 0 ? "nothing" : "later ones");
        }

        HistorySegment segment = _view.Segments[_segment];
        _block = lastSegment == _segment
            ? _history.Blocks.LoadNext(segment, revision, lastEnd)
            : _history.Blocks.Load(segment, revision);
        _rest = _block.From(revision);
        _passed = default;
    }

    private ReadOnlySpan<byte> Walk(ChangeRevision revision)
    {
        while (!_rest.IsEmpty)
        {
            int offset = _block.End - _rest.Length;
            int length = HistoryFrameLayout.FrameBytes(_rest);
            if (length == 0)
            {
                throw HistoryDamage.Truncated(_block, offset);
            }

            ReadOnlySpan<byte> frame = _rest[..length];
            ChangeRevision found = HistoryFrameLayout.Revision(frame);
            if (found > revision)
            {
                break;
            }

            _rest = _rest[length..];
            _passed = found;
            if (found == revision && (HistoryFrameLayout.Flags(frame) & HistoryFlags.BatchEnd) == 0)
            {
                return _block.Changes.IsIntact || HistoryFrameLayout.IsIntact(frame)
                    ? frame[HistoryFrameLayout.HeaderBytes..]
                    : throw HistoryDamage.Checksum(_block, offset);
            }
        }

        throw HistoryDamage.Missing(_block.Segment, _block.Place.StoredOffset, revision);
    }
}
