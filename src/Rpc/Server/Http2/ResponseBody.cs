using System.IO.Pipelines;
using System.Threading.Tasks.Sources;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// Writes the response of a stream. A flush completes when the connection has taken all bytes, which the client's
/// windows may delay.
/// </summary>
internal sealed class ResponseBody(Http2Stream stream, FrameSender sender, ConnectionMemory memory)
    : PipeWriter, IValueTaskSource<FlushResult>
{
    /// <summary>A larger block would be on the large object heap.</summary>
    private const int CopiedBytesMax = 64 << 10;

    private static readonly FlushResult Flushed = new(isCanceled: false, isCompleted: false);
    private static readonly FlushResult Ended = new(isCanceled: false, isCompleted: true);

    private ManualResetValueTaskSourceCore<FlushResult> _taken = new() { RunContinuationsAsynchronously = true };
    private CancellationTokenRegistration _cancellation;
    private CancellationToken _token;
    private int _isWaiting;
    private byte[] _discarded = [];

    /// <summary>Written, but not sent.</summary>
    public ResponseBlocks Blocks { get; } = new(memory, stream.KeepsBuffers);

    /// <summary>After a cancelled flush the sender may still use the blocks, so nothing can be added.</summary>
    public bool IsAbandoned { get; private set; }

    /// <summary>Prepares the writer for the next response on the same object.</summary>
    public void Clear()
    {
        Blocks.Clear();
        IsAbandoned = false;
        _discarded = [];
        _isWaiting = 0;
    }

    public override Memory<byte> GetMemory(int sizeHint = 0) =>
        IsAbandoned ? Discarded(sizeHint) : Blocks.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        if (!IsAbandoned)
        {
            Blocks.Advance(bytes);
        }
    }

    /// <summary>Copies a long source into a few large blocks, instead of hundreds of the pool's.</summary>
    public override ValueTask<FlushResult> WriteAsync(
        ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        for (ReadOnlySpan<byte> rest = source.Span; !rest.IsEmpty;)
        {
            Span<byte> block = GetSpan(rest.Length >= CopiedBytesMax ? CopiedBytesMax : 0);
            int count = Math.Min(rest.Length, block.Length);
            rest[..count].CopyTo(block);
            Advance(count);
            rest = rest[count..];
        }

        return FlushAsync(cancellationToken);
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        stream.NeedsPreparation ? PrepareAndFlushAsync(cancellationToken) : SendAsync(isLast: false, cancellationToken);

    /// <summary>Sends what was written, and the end of the response if it is the last part.</summary>
    public ValueTask<FlushResult> SendAsync(bool isLast, CancellationToken cancellationToken = default)
    {
        if (IsAbandoned)
        {
            return new ValueTask<FlushResult>(Ended);
        }

        _taken.Reset();
        Volatile.Write(ref _isWaiting, 1);
        if (sender.Send(stream, isLast))
        {
            Volatile.Write(ref _isWaiting, 0);
            return new ValueTask<FlushResult>(stream.IsReset ? Discard() : Flushed);
        }

        _token = cancellationToken;
        _cancellation = cancellationToken.UnsafeRegister(static body => ((ResponseBody)body!).CancelWait(), this);
        return new ValueTask<FlushResult>(this, _taken.Version);
    }

    /// <summary>Called by the sender when it has taken a delayed response, or has dropped it.</summary>
    public void Taken()
    {
        if (Interlocked.Exchange(ref _isWaiting, 0) == 1)
        {
            _taken.SetResult(stream.IsReset ? Ended : Flushed);
        }
    }

    public override void CancelPendingFlush()
    {
        if (Interlocked.Exchange(ref _isWaiting, 0) == 1)
        {
            IsAbandoned = true;
            _taken.SetResult(new FlushResult(isCanceled: true, isCompleted: false));
        }
    }

    public override void Complete(Exception? exception = null)
    {
    }

    FlushResult IValueTaskSource<FlushResult>.GetResult(short token)
    {
        _cancellation.Dispose();
        _cancellation = default;
        return _taken.GetResult(token);
    }

    ValueTaskSourceStatus IValueTaskSource<FlushResult>.GetStatus(short token) => _taken.GetStatus(token);

    void IValueTaskSource<FlushResult>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _taken.OnCompleted(continuation, state, token, flags);

    /// <summary>
    /// Drops the bytes of a reset stream: they are never sent, and its writer may keep writing for long.
    /// </summary>
    private FlushResult Discard()
    {
        Blocks.Clear();
        return Ended;
    }

    /// <summary>Memory for bytes that are never sent. It stays the same while it is large enough.</summary>
    private byte[] Discarded(int sizeHint) => _discarded.Length >= Math.Max(sizeHint, 1)
        ? _discarded
        : _discarded = new byte[Math.Max(sizeHint, BlockPool.BlockBytes)];

    private async ValueTask<FlushResult> PrepareAndFlushAsync(CancellationToken cancellationToken)
    {
        await stream.PrepareAsync();
        return await SendAsync(isLast: false, cancellationToken);
    }

    private void CancelWait()
    {
        if (Interlocked.Exchange(ref _isWaiting, 0) == 1)
        {
            IsAbandoned = true;
            _taken.SetException(new OperationCanceledException(_token));
        }
    }
}
