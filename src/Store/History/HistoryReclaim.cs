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
internal sealed class HistoryReclaim : IDisposable
{
    /// <summary>
    /// The estimated size of the new segment's index, as a fraction of the old segments. It leaves a margin, because
    /// the count of garbage is an estimate.
    /// </summary>
    private const int FooterDivisor = 8;

    /// <summary>With little live data, the sample is taken from at most this many times the usual pieces.</summary>
    private const int SamplePiecesFactorMax = 8;

    private readonly HistoryStore _history;
    private readonly HistorySegment[] _sources;
    private readonly long[] _deadBefore;
    private readonly Revision _compactRevision;
    private readonly HistoryLiveness _isLive;
    private readonly ulong _id;
    private readonly DictionarySample? _sample;
    private readonly int _sampleStep;
    private HistorySegment? _target;
    private SegmentWriter? _writer;

    // The position of the next piece of the sample, and then that of the next frame to copy.
    private bool _isSampling;
    private int _sourceIndex;
    private int _offset = HistorySegmentLayout.HeaderBytes;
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
        if (history.IsCompressing)
        {
            _sample = new DictionarySample(history.Options.SampleBytes);
            long bytes = sources.Sum(static source => (long)source.End);
            long live = bytes - _deadBefore.Sum();
            long spread = Math.Max(live, bytes / SamplePiecesFactorMax);
            _sampleStep = (int)Math.Max(_sample.PieceBytes, spread / DictionarySample.Pieces);
            _isSampling = _sample.IsWorthTaking(live);
        }
    }

    /// <summary>The files written, which must be synced before <see cref="Complete"/>.</summary>
    public IEnumerable<string> Files => _target is null ? [] : [_target.FileName];

    /// <summary>The estimated size of the new segment, if nothing of it compresses.</summary>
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

    /// <summary>The next write, which is empty after a step without one; false when there is none left.</summary>
    /// <exception cref="StoreDamageException">A frame to copy is damaged. The pass cannot continue.</exception>
    public bool TryTake(out HistoryWrite write)
    {
        write = default;
        if (_writer is { HasPiece: true })
        {
            write = _writer.Take();
        }
        else if (_isSampling)
        {
            SamplePiece();
        }
        else if (_sourceIndex < _sources.Length)
        {
            CopyPiece();
        }
        else if (_writer is { Result: null })
        {
            _writer.Finish(closes: true);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Replaces the old segments by the new one. Called when all writes are durable.</summary>
    public void Complete()
    {
        Invariant.Require(_sourceIndex == _sources.Length && _writer is null or { Result: not null, HasPiece: false });
        if (_target is not null)
        {
            _target.Written = _writer!.Result!;
            _target.End = _target.Written.End;
        }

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

    /// <summary>Frees what the copying needs. The methods for the old files can still be called.</summary>
    public void Dispose()
    {
        _writer?.Dispose();
        _writer = null;
    }

    /// <summary>Closes the deleted files, which frees their disk space.</summary>
    public void CloseOldFiles()
    {
        foreach (HistorySegment source in _sources)
        {
            _history.Blocks.Close(source);
        }
    }

    /// <summary>Adds to the sample what is kept of the bytes at the position, and moves on by one step.</summary>
    private void SamplePiece()
    {
        using EpochPin pin = _history.Epochs.Enter();
        HistorySegment source = _sources[_sourceIndex];
        int stop = Math.Min(source.End, _offset + _sample!.PieceBytes);
        HistoryBlock block = _history.Blocks.Load(source, _offset);
        for (int at = block.Offset; at < stop;)
        {
            if (at == block.End)
            {
                block = _history.Blocks.Load(source, at);
            }

            HistoryFrame frame = block.FrameAt(at);
            int end = at + frame.Bytes.Length;
            if (end > _offset && IsKept(frame))
            {
                _sample.Add(frame.Bytes[Math.Max(0, _offset - at)..(Math.Min(end, stop) - at)]);
            }

            at = end;
        }

        _sample.EndPiece();
        _offset += _sampleStep;
        if (_offset >= source.End)
        {
            _sourceIndex = (_sourceIndex + 1) % _sources.Length;
            _offset = HistorySegmentLayout.HeaderBytes;
            _isSampling = _sourceIndex != 0;
        }
    }

    /// <summary>
    /// Copies frames until the writer has a piece or as much garbage was skipped. Each piece has an epoch pin of its
    /// own, because memory that is read inside a pin is not freed before it ends.
    /// </summary>
    private void CopyPiece()
    {
        using EpochPin pin = _history.Epochs.Enter();
        HistorySegment source = _sources[_sourceIndex];
        long stop = Math.Min(source.End, (long)_offset + _history.Options.WriteBytesMax);
        HistoryBlock block = _history.Blocks.LoadAhead(source, _offset);
        while (_offset < stop && _writer is not { HasPiece: true })
        {
            if (_offset == block.End)
            {
                block = _history.Blocks.LoadAhead(source, _offset);
            }

            HistoryFrame frame = block.FrameAt(_offset);
            // A frame that is partly copied is completed, even if it has become garbage meanwhile.
            bool isCopied = _writer is { IsInFrame: true } || IsKept(frame);
            if (!isCopied || TryCopy(frame))
            {
                _offset += frame.Bytes.Length;
            }
        }

        if (_offset == source.End)
        {
            _sourceIndex++;
            _offset = HistorySegmentLayout.HeaderBytes;
        }
    }

    private bool IsKept(HistoryFrame frame)
    {
        Revision revision = frame.Revision.Revision;
        return revision >= _compactRevision || (!frame.IsBatchEnd && _isLive(frame));
    }

    private bool TryCopy(HistoryFrame frame)
    {
        _target ??= new HistorySegment(_id, frame.Revision);
        _target.Last = frame.Revision.Revision;
        _writer ??= _sample is null
            ? SegmentWriter.BeginPlain(_target, _history.Options)
            : SegmentWriter.BeginCompressed(_target, _history.Options, _sample);
        return _writer.TryAdd(frame);
    }
}
