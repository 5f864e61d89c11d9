using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.History;

/// <summary>
/// Copies the live frames of some segments into one new segment, in order of revision. On the maintenance thread:
/// perform every write, sync <see cref="Files"/> and the directory, then call <see cref="Complete"/>. Delete the old
/// files after two checkpoints and once <see cref="IsUnread"/>.
/// </summary>
/// <remarks>
/// A version below the compact revision is live if the tree still refers to it. Example: key a was put at revisions 3,
/// 5 and 9, and the store is compacted at 7. The version of revision 3 is dropped, that of revision 5 is what a read at
/// revision 7 returns, and that of revision 9 is newer. Frames at the compact revision itself are always copied, since
/// a watch may start there (etcd issue 19179). Readers are not affected, and the old files do not change.
/// </remarks>
internal sealed class HistoryReclaim
{
    /// <summary>
    /// The estimated size of the new segment's index, as a fraction of the old segments. It leaves a margin, because
    /// the count of garbage is an estimate.
    /// </summary>
    private const int FooterDivisor = 8;

    private readonly HistoryStore _history;
    private readonly HistorySegment[] _sources;
    private readonly long[] _deadBefore;
    private readonly Revision _compactRevision;
    private readonly HistoryLiveness _isLive;
    private readonly ulong _id;
    private readonly byte[] _buffer;
    private readonly SparseIndex _index;
    private HistorySegment? _target;
    private byte[] _footer = [];

    // The position of the next frame, and the number of its bytes that are copied.
    private int _sourceIndex;
    private int _offset = HistorySegmentLayout.HeaderBytes;
    private int _copied;
    private int _written;
    private int _buffered;
    private long _epoch;

    private HistoryReclaim(
        HistoryStore history, HistorySegment[] sources, Revision compactRevision, HistoryLiveness isLive)
    {
        _history = history;
        _sources = sources;
        _deadBefore = [.. sources.Select(source => source.DeadBytes)];
        _compactRevision = compactRevision;
        _isLive = isLive;
        _id = history.TakeSegmentId();
        _buffer = new byte[Math.Max(history.Options.WriteBytesMax, HistorySegmentLayout.HeaderBytes)];
        _index = new SparseIndex(history.Options.IndexStrideBytes);
    }

    /// <summary>The files written, which must be synced before <see cref="Complete"/>.</summary>
    public IEnumerable<string> Files => _target is null ? [] : [_target.FileName];

    /// <summary>The estimated size of the new segment.</summary>
    public long BytesExpected =>
        _sources.Sum(source => source.End - source.DeadBytes + (source.End / FooterDivisor));

    /// <summary>The replaced files. No root refers to them two checkpoints after <see cref="Complete"/>.</summary>
    public IEnumerable<string> OldFiles => _sources.Select(source => source.FileName);

    /// <summary>Whether no reader can still use the old files; meaningful after <see cref="Complete"/>.</summary>
    public bool IsUnread => _epoch > 0 && _history.Epochs.HasPassed(_epoch);

    /// <summary>Starts a pass if any segments are worth copying; otherwise null.</summary>
    /// <param name="compactRevision">
    /// No read starts below this revision: the compact revision, or a lower one that is pinned.
    /// </param>
    /// <param name="isLive">Whether the tree still refers to a frame.</param>
    /// <param name="thorough">Also copies segments with little garbage.</param>
    public static HistoryReclaim? TryBegin(
        HistoryStore history, Revision compactRevision, HistoryLiveness isLive, bool thorough = false)
    {
        ReadOnlySpan<HistorySegment> run = ReclaimRun.Choose(history, compactRevision, thorough);
        return run.IsEmpty ? null : new HistoryReclaim(history, [.. run], compactRevision, isLive);
    }

    /// <summary>The next write, which is empty after a piece of garbage; false when there is none left.</summary>
    /// <exception cref="StoreDamageException">A frame to copy is damaged. The pass cannot continue.</exception>
    public bool TryTake(out HistoryWrite write)
    {
        _written += _buffered;
        _buffered = 0;
        bool hasFrames = _sourceIndex < _sources.Length;
        if (hasFrames)
        {
            CopyPiece();
        }
        else if (_target is not null)
        {
            FillFooter();
        }

        write = _target is null || _buffered == 0
            ? default
            : new HistoryWrite
            {
                FileName = _target.FileName,
                Offset = _written,
                Bytes = _buffer.AsSpan(0, _buffered),
            };
        return hasFrames || _buffered > 0;
    }

    /// <summary>Replaces the old segments by the new one. Called when all writes are durable.</summary>
    public void Complete()
    {
        Invariant.Require(_sourceIndex == _sources.Length && _buffered == 0);
        _history.ChangeView(view =>
        {
            int at = view.IndexOf(_sources[0]);
            Invariant.Require(at >= 0 && ReferenceEquals(view.Segments[at + _sources.Length - 1], _sources[^1]));
            if (_target is not null)
            {
                long died = _sources.Zip(_deadBefore, (source, before) => source.DeadBytes - before).Sum();
                _target.DeadBytes = Math.Min(died, _target.End - HistorySegmentLayout.HeaderBytes);
                _target.IsClosed = true;
            }

            HistorySegment[] segments =
            [
                .. view.Segments.AsSpan(0, at),
                .. _target is null ? [] : new[] { _target },
                .. view.Segments.AsSpan(at + _sources.Length),
            ];
            return new HistoryView(segments, view.Chunks);
        });
        _epoch = _history.Epochs.Mark();
    }

    /// <summary>Closes the deleted files, which frees their disk space.</summary>
    public void CloseOldFiles()
    {
        foreach (HistorySegment source in _sources)
        {
            _history.Blocks.Close(source);
        }
    }

    /// <summary>
    /// Copies frames until the buffer is full or as much garbage was skipped. Each piece has an epoch pin of its own,
    /// because memory that is read inside a pin is not freed before it ends.
    /// </summary>
    private void CopyPiece()
    {
        using EpochPin pin = _history.Epochs.Enter();
        int source = _sourceIndex;
        int stop = _offset > int.MaxValue - _buffer.Length ? int.MaxValue : _offset + _buffer.Length;
        while (_buffered < _buffer.Length && _sourceIndex == source && _sourceIndex < _sources.Length && _offset < stop)
        {
            CopyOne();
        }
    }

    private void CopyOne()
    {
        HistorySegment source = _sources[_sourceIndex];
        if (_offset == source.End)
        {
            _sourceIndex++;
            _offset = HistorySegmentLayout.HeaderBytes;
            return;
        }

        HistoryFrame frame = Peek(source);
        if (_copied == 0 && !IsKept(frame))
        {
            _offset += frame.Bytes.Length;
            return;
        }

        if (_copied == 0)
        {
            Begin(frame.Revision);
        }

        int length = Math.Min(frame.Bytes.Length - _copied, _buffer.Length - _buffered);
        frame.Bytes.Slice(_copied, length).CopyTo(_buffer.AsSpan(_buffered));
        _buffered += length;
        _copied += length;
        if (_copied == frame.Bytes.Length)
        {
            _offset += _copied;
            _copied = 0;
        }
    }

    private bool IsKept(HistoryFrame frame)
    {
        Revision revision = frame.Revision.Revision;
        return revision >= _compactRevision || (!frame.IsBatchEnd && _isLive(frame));
    }

    private void Begin(ChangeRevision revision)
    {
        if (_target is null)
        {
            _target = new HistorySegment(_id, revision);
            HistorySegmentLayout.WriteHeader(_buffer, _id, revision);
            _buffered = HistorySegmentLayout.HeaderBytes;
        }

        _index.Note(revision, _written + _buffered);
        _target.Last = revision.Revision;
    }

    private HistoryFrame Peek(HistorySegment source)
    {
        HistoryBlock block = _history.Blocks.LoadAhead(source, _offset, source.End);
        ReadOnlySpan<byte> rest = block.Bytes[(_offset - block.Offset)..];
        int length = HistoryFrameLayout.FrameBytes(rest);
        if (length == 0)
        {
            throw HistoryDamage.Truncated(source, _offset, rest.Length);
        }

        return HistoryFrameLayout.IsIntact(rest[..length])
            ? new HistoryFrame(rest[..length])
            : throw HistoryDamage.Checksum(source, _offset);
    }

    private void FillFooter()
    {
        Invariant.Require(_target is not null);
        if (_footer.Length == 0)
        {
            _target.End = _written;
            _footer = HistorySegmentLayout.EncodeFooter(_id, _index.View);
        }

        ReadOnlySpan<byte> rest = _footer.AsSpan(_written - _target.End);
        _buffered = Math.Min(rest.Length, _buffer.Length);
        rest[.._buffered].CopyTo(_buffer);
    }
}
