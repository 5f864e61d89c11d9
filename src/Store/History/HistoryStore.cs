using System.Runtime.CompilerServices;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.History;

/// <summary>
/// All versions of all keys in order of revision. The tree of keys says at which revision a version was written, and
/// the history returns its value. The newest frames are in memory, the rest in segment files.
/// </summary>
/// <remarks>
/// <para>
/// Threads: the apply thread owns the store, appends, ends batches and counts garbage. The maintenance thread
/// checkpoints, trims memory and reclaims. Readers on any thread need no lock: inside an epoch pin, they read only up
/// to the revision of a published state.
/// </para>
/// <para>
/// Example: revision 60 is requested. If the memory tail begins at or before 60, one of its chunks has the frame.
/// Otherwise the segments are searched for the last one that begins at or before 60, its sparse index gives the block
/// with the frame, and the block comes from the cache or the file.
/// </para>
/// <para>
/// Frames of a sealed batch never change, frames that are not on disk stay in memory, and replaying the log from a
/// root's position writes the same bytes again.
/// </para>
/// </remarks>
internal sealed class HistoryStore : IDisposable
{
    /// <summary>A compressed segment has at most this many times the bytes of all earlier ones.</summary>
    private const int GrowthFactor = 4;

    private readonly EpochGate _epochs;
    private readonly Lock _lock = new();
    private HistoryView _view;
    private HistoryPosition _durable;
    private ulong _nextSegment;

    // Above the id of every segment that a root names. The next id to take may be higher and is not persisted, because
    // replay after a restart must take the same ids again.
    private ulong _nextSegmentOfRoots;

    // Set by the maintenance thread: the owner closes the open segment before the next batch.
    private volatile bool _isCloseRequested;
    private volatile bool _isCompressing;

    // Used by the owner only: the frame that the caller is still writing, and the end of the history.
    private HistorySegment? _segment;
    private HistoryChunk? _chunk;
    private int _pendingOffset;
    private int _pendingBytes;
    private ulong _chainHash;
    private ChangeRevision _last;
    private bool _isInBatch;

    public HistoryStore(HistoryOptions options, EpochGate epochs, IDisk disk, HistoryState state)
    {
        Invariant.Require(options.SegmentBytesMax <= HistorySegmentLayout.SegmentBytesCeiling);
        Options = options;
        _epochs = epochs;
        Blocks = new HistoryBlocks(options, epochs, disk);
        Pending = new PendingHistory(epochs, options.ChunkBytes);
        _durable = state.Position;
        _chainHash = state.Position.ChainHash;
        _last = ChangeRevision.LastOf(state.Position.Revision);
        _nextSegment = state.NextSegment;
        _nextSegmentOfRoots = state.NextSegment;
        _view = new HistoryView(HistorySegments.FromState(state), []);
        _segment = state.Position.Segment == 0 ? null : _view.Segments[^1];
        _segment?.BytesMax = options.SegmentBytesMax;
    }

    public HistoryOptions Options { get; }

    /// <summary>Whether the files of new segments get version 2. Any thread.</summary>
    public bool IsCompressing => _isCompressing;

    /// <summary>The epochs that readers enter.</summary>
    public EpochGate Epochs => _epochs;

    /// <summary>Changes that enter the history after a large deletion.</summary>
    public PendingHistory Pending { get; }

    /// <summary>The end of the history; meaningful between batches. Owner only.</summary>
    public HistoryPosition Position =>
        new(_segment?.Id ?? 0, _segment?.End ?? 0, _last.Revision, _chainHash);

    /// <summary>The id of the next segment. Any thread.</summary>
    public ulong NextSegment => Volatile.Read(ref _nextSegment);

    /// <summary>Bytes of the memory tail.</summary>
    public long TailBytes
    {
        get
        {
            long bytes = 0;
            foreach (HistoryChunk chunk in View.Chunks)
            {
                bytes += chunk.Block.Length;
            }

            return bytes;
        }
    }

    /// <summary>
    /// Bytes that are only in memory, in whole chunks: what a checkpoint would write. Maintenance only.
    /// </summary>
    public long UnwrittenBytes
    {
        get
        {
            long bytes = 0;
            foreach (HistoryChunk chunk in View.Chunks)
            {
                bytes += IsDurable(chunk) ? 0 : chunk.End - chunk.FileOffset;
            }

            return bytes;
        }
    }

    internal HistoryBlocks Blocks { get; }

    internal HistoryView View => Volatile.Read(ref _view);

    /// <summary>The position of the last completed checkpoint. Maintenance only.</summary>
    internal HistoryPosition Durable => _durable;

    /// <summary>
    /// Reserves space for the next change. The caller writes exactly <paramref name="keyValueBytes"/> bytes of an
    /// encoded mvccpb.KeyValue before the next call. Owner only.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Append(ChangeRevision revision, HistoryFlags flags, int keyValueBytes)
    {
        Invariant.Require(revision > _last && revision.Sub < int.MaxValue);
        Invariant.Require((flags & HistoryFlags.BatchEnd) == 0);
        Invariant.Require(keyValueBytes is > 0 and <= HistoryFrameLayout.PayloadBytesMax);
        SealPending();
        Span<byte> frame = Begin(revision, flags, HistoryFrameLayout.HeaderBytes + keyValueBytes);
        return frame[HistoryFrameLayout.HeaderBytes..];
    }

    /// <summary>Ends the batch of log entry <paramref name="index"/>; returns the chain hash. Owner only.</summary>
    public ulong EndBatch(LogIndex index, Term term, long clusterTimeMilliseconds)
    {
        SealPending();
        var revision = ChangeRevision.LastOf(_last.Revision);
        Span<byte> frame = BeginBatchEnd(revision);
        Span<byte> payload = frame[HistoryFrameLayout.HeaderBytes..];
        new HistoryBatchEnd(index, term, clusterTimeMilliseconds, 0).Write(payload);
        ReadOnlySpan<byte> hashed =
            frame.Slice(HistoryFrameLayout.MainOffset, HistoryFrameLayout.BatchEndHashedBytes);
        _chainHash = Hash64.Compute(hashed, _chainHash);
        new HistoryBatchEnd(index, term, clusterTimeMilliseconds, _chainHash).Write(payload);
        FinishBatchEnd(frame, revision);
        return _chainHash;
    }

    /// <summary>
    /// Appends another member's batch end and continues the hash chain from it, even if not all frames of the batch
    /// were received. Owner only.
    /// </summary>
    public void EndBatch(ChangeRevision revision, HistoryBatchEnd end)
    {
        Invariant.Require(revision >= _last);
        SealPending();
        Span<byte> frame = BeginBatchEnd(revision);
        end.Write(frame[HistoryFrameLayout.HeaderBytes..]);
        _chainHash = end.ChainHash;
        FinishBatchEnd(frame, revision);
    }

    /// <summary>Appends a frame of another store. Owner only.</summary>
    public void Copy(HistoryFrame frame)
    {
        if (HistoryBatchEnd.TryRead(frame, out HistoryBatchEnd end))
        {
            EndBatch(frame.Revision, end);
            return;
        }

        // A segment may end within a revision, and only the main revision of its last frame is known.
        if (_segment is null)
        {
            _last = default;
        }

        frame.KeyValue.CopyTo(Append(frame.Revision, frame.Flags, frame.KeyValue.Length));
    }

    /// <summary>
    /// Completes the last change before its batch ends, so that it can be written and read. Owner only.
    /// </summary>
    public void SealPending()
    {
        if (_pendingBytes > 0)
        {
            Span<byte> frame = Chunk.Block.Span.Slice(_pendingOffset - Chunk.FileOffset, _pendingBytes);
            HistoryFrameLayout.Seal(frame);
            _chainHash = Hash64.Compute(frame, _chainHash);
            _pendingBytes = 0;
        }
    }

    /// <summary>Counts a frame as garbage, because the tree no longer refers to it. Owner only.</summary>
    public void MarkDead(ChangeRevision revision, int keyValueBytes)
    {
        lock (_lock)
        {
            int index = _view.FindSegment(revision);
            Invariant.Require(index >= 0);
            _view.Segments[index].DeadBytes += HistoryFrameLayout.HeaderBytes + keyValueBytes;
        }
    }

    /// <summary>
    /// Compresses from now on, which programs before that format cannot read. An open segment that has a plain file is
    /// closed before the next frame. Maintenance only, and not during a checkpoint.
    /// </summary>
    public void BeginCompressing()
    {
        _isCompressing = true;
        HistorySegment[] segments = View.Segments;
        for (int at = segments.Length - 1; at >= 0 && !segments[at].Written.HasFooter; at--)
        {
            segments[at].BytesMax = segments[at].Written.IsPlain ? 0 : BytesMaxAfter(segments.AsSpan(0, at));
        }
    }

    /// <summary>Whether the open segment is to be closed before the next batch.</summary>
    public bool IsCloseRequested => _isCloseRequested;

    /// <summary>
    /// Asks the owner to close the open segment if it is worth copying, because reclaim copies only closed segments.
    /// The next batch then begins a new one. Returns whether it asked. Maintenance only.
    /// </summary>
    public bool RequestClose()
    {
        _isCloseRequested = View.Segments is [.., var last] && ReclaimRun.IsWorthClosing(last, this);
        return _isCloseRequested;
    }

    /// <summary>Reads the KeyValue bytes of one change, which are valid until the caller's pin ends.</summary>
    /// <exception cref="StoreDamageException">The frame is missing or damaged.</exception>
    public ReadOnlySpan<byte> Read(ChangeRevision revision)
    {
        var reader = new HistoryReader(this);
        return reader.Read(revision);
    }

    /// <summary>Frees the oldest chunks that are on disk while the tail is over its limit. Maintenance only.</summary>
    /// <param name="thorough">
    /// Whether all chunks of closed segments are freed, because reclaim copies only segments without chunks in memory.
    /// </param>
    /// <param name="bytesMax">The limit, if it is not that of the options.</param>
    public void Trim(bool thorough = false, long? bytesMax = null)
    {
        lock (_lock)
        {
            HistoryChunk[] chunks = _view.Chunks;
            long bytes = TailBytes;
            int drop = 0;
            while (drop < chunks.Length - 1 && IsDurable(chunks[drop])
                && (bytes > (bytesMax ?? Options.TailBytesMax) || (thorough && chunks[drop].Segment.IsClosed)))
            {
                bytes -= chunks[drop++].Block.Length;
            }

            if (drop == 0)
            {
                return;
            }

            Volatile.Write(ref _view, new HistoryView(_view.Segments, chunks[drop..]));
            foreach (HistoryChunk chunk in chunks.AsSpan(0, drop))
            {
                _epochs.Retire(chunk.Block);
            }
        }

        _epochs.Collect();
    }

    /// <summary>Frees the tail and the cache; there must be no reader.</summary>
    public void Dispose()
    {
        Blocks.Dispose();
        Pending.Dispose();
        foreach (HistoryChunk chunk in _view.Chunks)
        {
            _epochs.Retire(chunk.Block);
        }

        _view = new HistoryView([], []);
        _epochs.Collect();
    }

    private HistoryChunk Chunk
    {
        get
        {
            Invariant.Require(_chunk is not null);
            return _chunk;
        }
    }

    /// <summary>
    /// The view changes only under the lock, so that the owner and maintenance do not undo each other's changes.
    /// </summary>
    internal void ChangeView(Func<HistoryView, HistoryView> change)
    {
        lock (_lock)
        {
            Volatile.Write(ref _view, change(_view));
        }
    }

    internal ulong TakeSegmentId() => Interlocked.Increment(ref _nextSegment) - 1;

    /// <summary>
    /// Called when everything up to the position is on disk; returns the state for a root. Maintenance only.
    /// </summary>
    internal HistoryState Complete(HistoryPosition position)
    {
        lock (_lock)
        {
            HistoryState state = HistorySegments.ToState(_view, position, _nextSegmentOfRoots);
            _nextSegmentOfRoots = state.NextSegment;
            _durable = position;
            return state;
        }
    }

    private bool IsDurable(HistoryChunk chunk) =>
        chunk.Segment.Id < _durable.Segment
        || (chunk.Segment.Id == _durable.Segment && chunk.End <= _durable.Offset);

    private Span<byte> Begin(ChangeRevision revision, HistoryFlags flags, int frameBytes)
    {
        EnsureSpace(revision, frameBytes);
        Span<byte> frame = Chunk.Reserve(frameBytes);
        HistoryFrameLayout.WriteHeader(frame, revision, flags);
        _pendingOffset = Chunk.End;
        _pendingBytes = frameBytes;
        Publish(revision, frameBytes, isChange: true);
        return frame;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Publish(ChangeRevision revision, int frameBytes, bool isChange)
    {
        HistorySegment segment = Chunk.Segment;
        Chunk.Publish(frameBytes, isChange);
        segment.End += frameBytes;
        segment.Last = revision.Revision;
        _last = revision;
        if (!isChange)
        {
            // Reclaim copies no batch ends below the compact revision, so they count as garbage.
            lock (_lock)
            {
                segment.DeadBytes += frameBytes;
            }
        }
    }

    private Span<byte> BeginBatchEnd(ChangeRevision revision)
    {
        const int FrameBytes = HistoryFrameLayout.HeaderBytes + HistoryFrameLayout.BatchEndBytes;
        EnsureSpace(revision, FrameBytes);
        Span<byte> frame = Chunk.Reserve(FrameBytes);
        HistoryFrameLayout.WriteHeader(frame, revision, HistoryFlags.BatchEnd);
        return frame;
    }

    private void FinishBatchEnd(Span<byte> frame, ChangeRevision revision)
    {
        HistoryFrameLayout.Seal(frame);
        // The frame is sealed first: a reader may look at it as soon as it is published, because the previous batch end
        // can have the same revision.
        Publish(revision, frame.Length, isChange: false);
        _isInBatch = false;
    }

    private void EnsureSpace(ChangeRevision revision, int frameBytes)
    {
        bool mustSeal = _isCloseRequested && !_isInBatch;
        _isInBatch = true;
        if (_segment is null || !HasSpace(_segment, frameBytes) || mustSeal)
        {
            OpenSegment(revision, frameBytes);
        }
        else if (_chunk is null || !_chunk.Fits(frameBytes))
        {
            OpenChunk(_segment, revision, frameBytes);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool HasSpace(HistorySegment segment, int frameBytes) =>
        segment.End == HistorySegmentLayout.HeaderBytes || (long)segment.End + frameBytes <= segment.BytesMax;

    /// <summary>
    /// A segment keeps the dictionary that its first checkpoint has trained, and a young store has little to train it
    /// with. So its segments begin small, and grow with the history.
    /// </summary>
    private int BytesMaxAfter(ReadOnlySpan<HistorySegment> earlier)
    {
        long bytes = 0;
        foreach (HistorySegment segment in earlier)
        {
            bytes += segment.End;
        }

        return (int)Math.Min(GrowthFactor * Math.Max(bytes, Options.SampleBytes), Options.SegmentBytesMax);
    }

    private void OpenSegment(ChangeRevision revision, int frameBytes)
    {
        HistorySegment? previous = _segment;
        _isCloseRequested = false;
        _segment = new HistorySegment(TakeSegmentId(), revision)
        {
            BytesMax = IsCompressing ? BytesMaxAfter(View.Segments) : Options.SegmentBytesMax,
            End = HistorySegmentLayout.HeaderBytes,
        };
        previous?.IsClosed = true;
        OpenChunk(_segment, revision, HistorySegmentLayout.HeaderBytes + frameBytes);
    }

    private void OpenChunk(HistorySegment segment, ChangeRevision revision, int bytes)
    {
        bool isFirst = segment.End == HistorySegmentLayout.HeaderBytes;
        int blockBytes = Math.Max(Options.ChunkBytes, HistoryChunk.BlockBytesFor(bytes));
        var chunk = new HistoryChunk(segment, isFirst ? 0 : segment.End, revision, blockBytes);
        if (isFirst)
        {
            // Offsets count the header, which only the file has.
            chunk.Publish(HistorySegmentLayout.HeaderBytes, isChange: false);
        }

        ChangeView(view => new HistoryView(
            isFirst ? [.. view.Segments, segment] : view.Segments, [.. view.Chunks, chunk]));
        _chunk = chunk;
    }
}
