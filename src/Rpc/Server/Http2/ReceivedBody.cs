using System.IO.Pipelines;
using System.Threading.Tasks.Sources;
using Keelson.Base.Codec;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// The bytes that a client has sent on a stream and nobody has read yet. The connection appends, the call reads; both
/// may happen at the same time. The client's window limits the size.
/// </summary>
internal sealed class ReceivedBody(Http2Stream stream, ConnectionMemory memory)
    : PipeReader, IValueTaskSource<ReadResult>
{
    /// <summary>A stream that is kept for reuse keeps its buffer up to this size.</summary>
    private const int KeptBytesMax = 1024;

    private readonly Lock _lock = new();
    private ManualResetValueTaskSourceCore<ReadResult> _arrival;
    private CancellationTokenRegistration _cancellation;
    private CancellationToken _token;
    private byte[] _bytes = [];
    private int _start;
    private int _end;
    private int _examined;
    private int _lentStart;
    private bool _isLent;
    private bool _isWaiting;
    private bool _isCancelled;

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
        _start = _end = _examined = 0;
        _isLent = _isWaiting = _isCancelled = IsClosed = IsComplete = IsAborted = false;
    }

    /// <summary>False if nobody will read the bytes.</summary>
    /// <param name="isLast">Whether these bytes end the body.</param>
    /// <param name="resumesInline">Whether a waiting reader continues on this thread, before this returns.</param>
    public bool Append(ReadOnlySpan<byte> bytes, bool isLast, bool resumesInline = false)
    {
        bool isDue;
        lock (_lock)
        {
            if (IsClosed || IsAborted)
            {
                return false;
            }

            Reserve(bytes.Length);
            bytes.CopyTo(_bytes.AsSpan(_end));
            _end += bytes.Length;
            IsComplete |= isLast;
            isDue = TryEndWait();
        }

        Resume(isDue, resumesInline);
        return true;
    }

    /// <summary>
    /// The call reads no more, and a large buffer is given back. Returns the number of bytes that it has not read.
    /// </summary>
    public int Close()
    {
        lock (_lock)
        {
            int unread = _end - _start - _examined;
            IsClosed = true;
            _start = _end = _examined = 0;
            Replace(stream.KeepsBuffers && _bytes.Length <= KeptBytesMax ? _bytes : []);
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
            int taken = consumed.GetInteger() - _lentStart;
            int seen = Math.Max(examined.GetInteger() - _lentStart, _examined);
            count = seen - _examined;
            _start += taken;
            _examined = seen - taken;
            _isLent = false;
            if (_start == _end)
            {
                _start = _end = 0;
            }
        }

        if (count > 0)
        {
            stream.Connection.Read(stream, count);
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

    private bool IsReady => _end - _start > _examined || IsComplete || IsAborted || _isCancelled;

    private ReadResult Lend()
    {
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
    private void Reserve(int count)
    {
        if (_bytes.Length - _end >= count)
        {
            return;
        }

        int length = _end - _start;
        byte[] target = !_isLent && _bytes.Length - length >= count
            ? _bytes
            : BytePool.Rent(Math.Max(length + count, Math.Max(2 * length, KeptBytesMax)));
        _bytes.AsSpan(_start, length).CopyTo(target);
        if (target != _bytes)
        {
            Replace(target);
        }

        _start = 0;
        _end = length;
    }

    private void Replace(byte[] bytes)
    {
        if (bytes == _bytes)
        {
            return;
        }

        if (bytes.Length > KeptBytesMax)
        {
            memory.HoldArray(bytes.Length);
        }

        if (_bytes.Length > KeptBytesMax)
        {
            memory.FreeArray(_bytes.Length);
        }

        if (_bytes.Length > 0 && !_isLent)
        {
            BytePool.Return(_bytes);
        }

        _bytes = bytes;
    }
}
