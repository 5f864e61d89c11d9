using System.IO.Pipelines;
using Keelson.Base.Codec;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Combines small writes to an encrypted stream, where each write is expensive (<see cref="GatheredSend"/>).
/// </summary>
/// <remarks>
/// One caller at a time, as with any pipe. A flush completes when the bytes are queued, and waits while too many are.
/// After a write error, the next flush reports that the stream is closed.
/// </remarks>
internal sealed class GatheringWriter(Stream stream, ConnectionMemory? memory = null) : PipeWriter, IThreadPoolWorkItem
{
    private const int FirstBytes = 4 << 10;
    private const int UnsentBytesMax = 64 << 10;
    private const int PieceBytes = 256 << 10;

    private readonly Lock _lock = new();
    private PooledBuffer _written = new();
    private PooledBuffer _flushed = new();
    private PooledBuffer _sending = new();
    private TaskCompletionSource? _allSent;
    private bool _isSending;
    private bool _isBroken;
    private GatheredSend _send;

    /// <summary>
    /// The initial buffer size of the next write. Only a flush may change it: Kestrel fills a buffer and requests it
    /// again before it advances, so with a different array it would send that array's old content.
    /// </summary>
    private int _expectedBytes = FirstBytes;

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override Memory<byte> GetMemory(int sizeHint = 0) =>
        _written.GetMemory(_written.Length == 0 ? Math.Max(sizeHint, _expectedBytes) : sizeHint);

    public override void Advance(int bytes) => _written.Advance(bytes);

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        if (TakeWritten())
        {
            _send.Start(this);
        }

        lock (_lock)
        {
            return _flushed.Length + _sending.Length < UnsentBytesMax
                ? new ValueTask<FlushResult>(new FlushResult(isCanceled: false, _isBroken))
                : WaitAsync(cancellationToken);
        }
    }

    /// <summary>Ends the wait for a flush, but not the sending.</summary>
    public override void CancelPendingFlush()
    {
        lock (_lock)
        {
            _allSent?.TrySetResult();
        }
    }

    public override void Complete(Exception? exception = null)
    {
        if (TakeWritten())
        {
            _send.Start(this);
        }
    }

    public override async ValueTask CompleteAsync(Exception? exception = null)
    {
        Complete(exception);
        await WaitAsync(CancellationToken.None);
    }

    void IThreadPoolWorkItem.Execute() => _ = SendAllAsync();

    /// <summary>Returns true if the caller must start sending.</summary>
    private bool TakeWritten()
    {
        lock (_lock)
        {
            if (_written.Length == 0 || _isBroken)
            {
                _written.Release();
                return false;
            }

            if (_flushed.Length == 0)
            {
                (_flushed, _written) = (_written, _flushed);
            }
            else
            {
                _written.Written.CopyTo(_flushed.GetSpan(_written.Length));
                _flushed.Advance(_written.Length);
                _written.Clear();
            }

            _expectedBytes = Math.Clamp(_flushed.Length, FirstBytes, UnsentBytesMax);
            return !_isSending && (_isSending = true);
        }
    }

    private async Task SendAllAsync()
    {
        while (TakeFlushed())
        {
            try
            {
                await SendTakenAsync();
            }
            catch (Exception exception) when (exception is IOException or ObjectDisposedException)
            {
                Volatile.Write(ref _isBroken, true);
            }
        }
    }

    /// <summary>
    /// A large response may be written at once. It is sent in pieces and counted, which shows how fast the client
    /// reads.
    /// </summary>
    private async ValueTask SendTakenAsync()
    {
        if (_sending.Length <= PieceBytes)
        {
            await stream.WriteAsync(_sending.WrittenMemory);
            return;
        }

        long held = _sending.Length;
        memory?.Hold(held);
        try
        {
            for (int sent = 0; sent < _sending.Length; sent += PieceBytes)
            {
                int piece = Math.Min(PieceBytes, _sending.Length - sent);
                await stream.WriteAsync(_sending.WrittenMemory.Slice(sent, piece));
                memory?.Free(piece);
                held -= piece;
            }
        }
        finally
        {
            memory?.Free(held);
        }
    }

    /// <summary>False if everything was sent.</summary>
    private bool TakeFlushed()
    {
        lock (_lock)
        {
            _sending.Release();
            if (_flushed.Length > 0 && !_isBroken)
            {
                (_sending, _flushed) = (_flushed, _sending);
                return true;
            }

            _flushed.Release();
            _isSending = false;
            _allSent?.TrySetResult();
            _allSent = null;
            return false;
        }
    }

    private async ValueTask<FlushResult> WaitAsync(CancellationToken cancellationToken)
    {
        Task sent;
        lock (_lock)
        {
            if (!_isSending)
            {
                return new FlushResult(isCanceled: false, _isBroken);
            }

            _allSent ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            sent = _allSent.Task;
        }

        await sent.WaitAsync(cancellationToken);
        return new FlushResult(isCanceled: false, _isBroken);
    }
}
