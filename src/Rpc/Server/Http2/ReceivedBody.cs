using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Numerics;
using System.Threading.Tasks.Sources;
using Keelson.Base.Codec;
using Keelson.Rpc.Framing;
using Keelson.Rpc.Reservations;

namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// The bytes that a client has sent on a stream and nobody has read yet. The connection appends, the call reads; both
/// may happen at the same time. Bytes that do not fit into the <see cref="RequestMemory"/> are dropped with all others
/// of the stream, and reads then throw <see cref="RequestRefusal.OfRead"/>.
/// </summary>
internal sealed class ReceivedBody : PipeReader, IValueTaskSource<ReadResult>
{
    /// <summary>A stream that is kept for reuse keeps its buffer up to this size.</summary>
    private const int KeptBytesMax = 1024;

    private readonly Lock _lock = new();
    private readonly Http2Stream _stream;
    private ManualResetValueTaskSourceCore<ReadResult> _arrival;
    private CancellationTokenRegistration _cancellation;
    private CancellationToken _token;
    private byte[] _bytes = [];
    private int _start;
    private int _end;
    private int _examined;
    private int _lentStart;
    private int _dropped;
    private bool _isLent;
    private bool _isWaiting;
    private bool _isCancelled;

    public ReceivedBody(Http2Stream stream)
    {
        _stream = stream;
        Share = new RequestShare(stream.Connection.Options.Requests, DropIfEvicted);
    }

    public RequestShare Share { get; }

    /// <summary>Whether the body was dropped for lack of memory.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Whether the client has sent the whole body.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether the client or the server has ended the stream before that.</summary>
    public bool IsAborted { get; private set; }

    /// <summary>Whether the call has ended.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Prepares the body for the next request on the same object.</summary>
    public void Clear()
    {
        _cancellation = default;
        _start = _end = _examined = _dropped = 0;
        _isLent = _isWaiting = _isCancelled = IsClosed = IsComplete = IsAborted = IsRefused = false;
    }

    /// <summary>False if nobody will read the bytes.</summary>
    /// <param name="isLast">Whether these bytes end the body.</param>
    /// <param name="resumesInline">Whether a waiting reader continues on this thread, before this returns.</param>
    public bool Append(ReadOnlySpan<byte> bytes, bool isLast, bool resumesInline = false)
    {
        bool isDue;
        bool isTaken;
        lock (_lock)
        {
            if (IsClosed || IsAborted)
            {
                return false;
            }

            isTaken = !IsRefused && TryMakeSpace(bytes);
            if (isTaken)
            {
                bytes.CopyTo(_bytes.AsSpan(_end));
                _end += bytes.Length;
            }
            else
            {
                Drop();
            }

            IsComplete |= isLast;
            isDue = TryEndWait();
        }

        Resume(isDue, resumesInline);
        return isTaken;
    }

    /// <summary>
    /// The call reads no more, and a large buffer is given back. Returns the number of bytes that it has not read.
    /// </summary>
    public int Close()
    {
        lock (_lock)
        {
            int unread = _end - _start - _examined + _dropped;
            IsClosed = true;
            _start = _end = _examined = 0;
            Replace(_stream.KeepsBuffers && _bytes.Length <= KeptBytesMax ? _bytes : []);
            Share.TryBuffer(0);
            Share.End();
            return unread;
        }
    }

    /// <summary>Ends the body: reads complete as if it were complete, and callers look at the call's token.</summary>
    public void Abort(bool resumesInline = false)
    {
        bool isDue;
        lock (_lock)
        {
            IsAborted = true;
            isDue = TryEndWait();
        }

        Resume(isDue, resumesInline);
    }

    public override bool TryRead(out ReadResult result)
    {
        lock (_lock)
        {
            bool isReady = IsReady;
            result = isReady ? Lend() : default;
            return isReady;
        }
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (IsReady)
            {
                return new ValueTask<ReadResult>(Lend());
            }

            _arrival.Reset();
            _isWaiting = true;
        }

        _token = cancellationToken;
        // Outside of the lock, because a token that is cancelled meanwhile calls back at once.
        _cancellation = cancellationToken.UnsafeRegister(static body => ((ReceivedBody)body!).CancelWait(), this);
        return new ValueTask<ReadResult>(this, _arrival.Version);
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        int count;
        lock (_lock)
        {
            if (IsRefused)
            {
                _isLent = false;
                return;
            }

            int taken = consumed.GetInteger() - _lentStart;
            int seen = Math.Max(examined.GetInteger() - _lentStart, _examined);
            count = seen - _examined;
            _start += taken;
            _examined = seen - taken;
            _isLent = false;
            if (_start == _end)
            {
                _start = _end = 0;
                FreeLargeBuffer();
            }
        }

        if (count > 0)
        {
            _stream.Connection.Read(_stream, count);
        }
    }

    /// <summary>Opens the windows again for all bytes that have arrived. The reader may go on using them.</summary>
    public void ExamineAll()
    {
        int count;
        lock (_lock)
        {
            count = _end - _start - _examined;
            _examined += count;
        }

        if (count > 0)
        {
            _stream.Connection.Read(_stream, count);
        }
    }

    public override void CancelPendingRead()
    {
        bool isDue;
        lock (_lock)
        {
            _isCancelled = true;
            isDue = TryEndWait();
        }

        Resume(isDue, isInline: false);
    }

    public override void Complete(Exception? exception = null)
    {
    }

    ReadResult IValueTaskSource<ReadResult>.GetResult(short token)
    {
        _cancellation.Dispose();
        _cancellation = default;
        _arrival.GetResult(token);
        lock (_lock)
        {
            return Lend();
        }
    }

    ValueTaskSourceStatus IValueTaskSource<ReadResult>.GetStatus(short token) => _arrival.GetStatus(token);

    void IValueTaskSource<ReadResult>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _arrival.OnCompleted(continuation, state, token, flags);

    private bool IsReady => _end - _start > _examined || IsComplete || IsAborted || IsRefused || _isCancelled;

    private ReadResult Lend()
    {
        if (IsRefused)
        {
            throw RequestRefusal.OfRead();
        }

        bool isCancelled = _isCancelled;
        _isCancelled = false;
        _isLent = true;
        _lentStart = _start;
        return new ReadResult(
            new ReadOnlySequence<byte>(_bytes, _start, _end - _start), isCancelled, IsComplete || IsAborted);
    }

    private bool TryEndWait()
    {
        bool isDue = _isWaiting && IsReady;
        _isWaiting &= !isDue;
        return isDue;
    }

    private void Resume(bool isDue, bool isInline)
    {
        if (isDue)
        {
            _arrival.RunContinuationsAsynchronously = !isInline;
            _arrival.SetResult(default);
        }
    }

    private void CancelWait()
    {
        lock (_lock)
        {
            if (_isWaiting)
            {
                _isWaiting = false;
                _arrival.RunContinuationsAsynchronously = true;
                _arrival.SetException(new OperationCanceledException(_token));
            }
        }
    }

    /// <summary>
    /// Makes space in the buffer. Bytes that a reader still uses stay where they are, and the others move.
    /// </summary>
    private bool TryMakeSpace(ReadOnlySpan<byte> next)
    {
        if (_bytes.Length - _end >= next.Length)
        {
            return true;
        }

        int length = _end - _start;
        byte[] target = _bytes;
        if (_isLent || _bytes.Length - length < next.Length)
        {
            // The pool's arrays have these sizes. A gRPC message gets all its memory at once, or none.
            ReadOnlySpan<byte> first = length > 0 ? _bytes.AsSpan(_start, length) : next;
            long needed = Math.Max(length + next.Length, FindMessageBytes(first));
            long size = (long)BitOperations.RoundUpToPowerOf2((ulong)Math.Max(needed, KeptBytesMax));
            int copies = _stream.Connection.Options.MessageCopies;
            if (!Share.TryBuffer(size > RequestMemory.FreeBytesMax ? size * copies : 0))
            {
                return false;
            }

            target = BytePool.Rent((int)Math.Min(size, Array.MaxLength));
        }

        _bytes.AsSpan(_start, length).CopyTo(target);
        Replace(target);
        _start = 0;
        _end = length;
        return true;
    }

    /// <summary>The size of the gRPC message that begins with these bytes; 0 if no such message will be read.</summary>
    private long FindMessageBytes(ReadOnlySpan<byte> first)
    {
        long length = first.Length >= FrameReader.PrefixBytes ? BinaryPrimitives.ReadUInt32BigEndian(first[1..]) : 0;
        return length is > KeptBytesMax && length <= _stream.Connection.Options.MessageBytesMax && _stream.IsGrpc
            ? FrameReader.PrefixBytes + length
            : 0;
    }

    private void DropIfEvicted()
    {
        bool isDue;
        lock (_lock)
        {
            if (Share.IsEvicted)
            {
                Drop();
            }

            isDue = TryEndWait();
        }

        Resume(isDue, isInline: false);
    }

    private void Drop()
    {
        if (IsRefused)
        {
            return;
        }

        IsRefused = true;
        _dropped = _end - _start - _examined;
        _start = _end = _examined = 0;
        FreeLargeBuffer();
        if (_isLent && _stream.IsGrpc)
        {
            // The call still holds the buffer, and may be waiting for a client that does not read.
            _stream.CancelAborted();
        }
    }

    /// <summary>A stream that stays open must not keep the memory of its largest message.</summary>
    private void FreeLargeBuffer()
    {
        if (_bytes.Length > RequestMemory.FreeBytesMax)
        {
            Replace([]);
            Share.TryBuffer(0);
        }
    }

    private void Replace(byte[] bytes)
    {
        if (bytes != _bytes && _bytes.Length > 0 && !_isLent)
        {
            BytePool.Return(_bytes);
        }

        _bytes = bytes;
    }
}
