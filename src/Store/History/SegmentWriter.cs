using Keelson.Base;
using Keelson.Base.Codec;

namespace Keelson.Store.History;

/// <summary>
/// Turns frames into the bytes of a segment's file, for a checkpoint or a reclaim: header, blocks, sparse index and
/// footer. The caller adds frames while <see cref="HasPiece"/> is false, and takes writes while it is true.
/// </summary>
/// <remarks>
/// The writer changes nothing that readers see. Once its writes are durable, the caller publishes
/// <see cref="Result"/>. So a writer can be given up at any time, and the next one begins at the same place.
/// </remarks>
internal sealed class SegmentWriter : IDisposable
{
    private const int BufferBytesAtFirst = 4 << 10;

    /// <summary>A block below this fraction of a full one would save next to nothing.</summary>
    private const int SmallBlockDivisor = 4;

    private readonly HistorySegment _segment;
    private readonly HistoryOptions _options;
    private readonly bool _isCompressed;
    private readonly BlockEncoder? _encoder;
    private readonly SparseIndex _index;

    // The buffer begins at the file offset _bufferOffset. It has bytes that were taken, bytes that are ready to be
    // taken, and then the frames of the open block, if that may still be compressed.
    private byte[] _buffer = BytePool.Rent(BufferBytesAtFirst);
    private int _bufferOffset;
    private int _taken;
    private int _ready;
    private int _used;

    private int _end;
    private int _addedSinceTaken;
    private int _frameBytesAdded;
    private int _blockBytes;
    private bool _mayCompressBlock;
    private bool _endsWithChange;

    private SegmentWriter(HistorySegment segment, HistoryOptions options, WrittenPart from, BlockEncoder? encoder)
    {
        Invariant.Require(from.Index is not null);
        _segment = segment;
        _options = options;
        _isCompressed = from.IsCompressed;
        _encoder = encoder;
        _index = new SparseIndex(from.Index, from.IsCompressed);
        _bufferOffset = from.StoredEnd;
        _end = from.End;
        // A plain segment continues its last block, so its bytes do not depend on when checkpoints are taken.
        SparseIndexView index = _index.View;
        _blockBytes = from.IsCompressed || index.Count == 0 ? 0 : _end - index.Offset(index.Count - 1);
    }

    /// <summary>Whether a write must be taken before the next frame is added.</summary>
    public bool HasPiece => _ready > _taken && (_addedSinceTaken >= _options.WriteBytesMax || Result is not null);

    /// <summary>Whether <see cref="TryAdd"/> has added only a part of its frame.</summary>
    public bool IsInFrame => _frameBytesAdded > 0;

    /// <summary>What the file has after all writes; null before <see cref="Finish"/>.</summary>
    public WrittenPart? Result { get; private set; }

    /// <summary>Begins a file of version 1.</summary>
    public static SegmentWriter BeginPlain(HistorySegment segment, HistoryOptions options) =>
        Begin(segment, options, dictionary: null);

    /// <summary>Begins a file of version 2, whose dictionary is trained from the sample.</summary>
    public static SegmentWriter BeginCompressed(
        HistorySegment segment, HistoryOptions options, DictionarySample sample) =>
        Begin(segment, options, sample.Train());

    /// <summary>Continues after what the segment's file has.</summary>
    /// <param name="dictionary">That of a compressed segment. If it is null, no block is compressed.</param>
    public static SegmentWriter Continue(HistorySegment segment, HistoryOptions options, byte[]? dictionary) =>
        new(segment, options, segment.Written, dictionary is null ? null : new BlockEncoder(dictionary));

    /// <summary>
    /// Adds a frame. Returns false if only a part of it fits into the piece: the caller takes that, and then passes the
    /// same frame again.
    /// </summary>
    public bool TryAdd(HistoryFrame frame)
    {
        Invariant.Require(Result is null);
        if (!IsInFrame)
        {
            BeginFrame(frame);
        }

        ReadOnlySpan<byte> rest = frame.Bytes[_frameBytesAdded..];
        int room = Math.Max(0, _options.WriteBytesMax - _addedSinceTaken);
        ReadOnlySpan<byte> part = _mayCompressBlock ? rest : rest[..Math.Clamp(room, 1, rest.Length)];
        part.CopyTo(Reserve(part.Length));
        if (!_mayCompressBlock)
        {
            _ready = _used;
        }

        _end += part.Length;
        _blockBytes += part.Length;
        _addedSinceTaken += part.Length;
        _frameBytesAdded = part.Length == rest.Length ? 0 : _frameBytesAdded + part.Length;
        return !IsInFrame;
    }

    /// <summary>Called after the last frame. The remaining writes can then be taken.</summary>
    /// <param name="closes">Whether the segment is complete, and gets its footer.</param>
    public void Finish(bool closes)
    {
        Invariant.Require(!IsInFrame && Result is null);
        EndBlock();
        Result = new WrittenPart(_end, _bufferOffset + _used, _isCompressed, closes ? null : [.. _index.View.Bytes]);
        if (closes)
        {
            int bytes = HistorySegmentLayout.FooterHeadBytes + _index.View.Bytes.Length;
            HistorySegmentLayout.WriteFooter(Reserve(bytes), _segment.Id, _index.View);
            _ready = _used;
        }
    }

    /// <summary>The next write, which is valid until the next call. Only while <see cref="HasPiece"/>.</summary>
    public HistoryWrite Take()
    {
        Invariant.Require(HasPiece);
        int start = _taken;
        _taken = Math.Min(_ready, start + _options.WriteBytesMax);
        if (_taken == _ready)
        {
            _addedSinceTaken = 0;
        }

        return new HistoryWrite
        {
            FileName = _segment.FileName,
            Offset = _bufferOffset + start,
            Bytes = _buffer.AsSpan(start.._taken),
        };
    }

    public void Dispose()
    {
        _encoder?.Dispose();
        BytePool.Return(_buffer);
        _buffer = [];
    }

    private static SegmentWriter Begin(HistorySegment segment, HistoryOptions options, byte[]? dictionary)
    {
        bool isCompressed = dictionary is not null;
        var from = new WrittenPart(HistorySegmentLayout.HeaderBytes, StoredEnd: 0, isCompressed, []);
        var writer = new SegmentWriter(segment, options, from, isCompressed ? new BlockEncoder(dictionary) : null);
        Span<byte> start = writer.Reserve(HistorySegmentLayout.StartBytes(dictionary?.Length ?? 0));
        HistorySegmentLayout.WriteStart(start, segment.Id, segment.First, dictionary);
        writer._ready = writer._addedSinceTaken = start.Length;
        return writer;
    }

    private void BeginFrame(HistoryFrame frame)
    {
        if (_blockBytes == 0 || BeginsBlock(frame))
        {
            EndBlock();
            _index.Add(frame.Revision, _end, _bufferOffset + _used);
            // A larger frame is not buffered as a whole.
            _mayCompressBlock =
                _encoder is not null && frame.Bytes.Length <= HistorySegmentLayout.CompressedFramesBytesMax;
        }

        _endsWithChange = !frame.IsBatchEnd;
    }

    /// <summary>
    /// A read decompresses its whole block, so there a large change does not join small ones. The end of a batch stays
    /// with its last change, since it would often be a block by itself.
    /// </summary>
    private bool BeginsBlock(HistoryFrame frame) => _isCompressed
        ? frame.Bytes.Length > _options.CompressedBlockBytes - _blockBytes && !(frame.IsBatchEnd && _endsWithChange)
        : _blockBytes >= _options.IndexStrideBytes;

    private void EndBlock()
    {
        if (_mayCompressBlock && _blockBytes >= _options.CompressedBlockBytes / SmallBlockDivisor
            && _blockBytes <= HistorySegmentLayout.CompressedFramesBytesMax)
        {
            _used = _ready + _encoder!.Shrink(_buffer.AsSpan(_ready.._used));
        }

        _ready = _used;
        _blockBytes = 0;
        _mayCompressBlock = false;
    }

    private Span<byte> Reserve(int bytes)
    {
        if (_taken > 0 || bytes > _buffer.Length - _used)
        {
            MakeRoom(bytes);
        }

        _used += bytes;
        return _buffer.AsSpan(_used - bytes, bytes);
    }

    /// <summary>Drops the bytes that were taken, and enlarges the buffer if that is not enough.</summary>
    private void MakeRoom(int bytes)
    {
        byte[] old = _buffer;
        int needed = _used - _taken + bytes;
        _buffer = needed <= old.Length ? old : BytePool.Rent(Math.Max(needed, 2 * old.Length));
        old.AsSpan(_taken.._used).CopyTo(_buffer);
        if (_buffer != old)
        {
            BytePool.Return(old);
        }

        _bufferOffset += _taken;
        (_taken, _ready, _used) = (0, _ready - _taken, _used - _taken);
    }
}
