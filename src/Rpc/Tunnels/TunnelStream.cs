using System.Buffers.Binary;
using System.IO.Pipelines;

namespace Keelson.Rpc.Tunnels;

/// <summary>
/// One connection within a tunnel. Its sender needs credit for each byte, so the tunnel can always take what arrives,
/// and a stream that nobody reads holds up no other.
/// </summary>
/// <param name="forget">Takes the stream out of its tunnel.</param>
internal sealed class TunnelStream(uint id, TunnelWriter writer, Action<uint> forget) : Stream
{
    /// <summary>How much may be sent and not yet read. It allows 20 MiB/s at a round trip of 50 ms.</summary>
    public const int WindowBytes = 1 << 20;

    private const int CreditBytesMin = WindowBytes / 4;

    private static readonly PipeOptions NeverPausing = new(pauseWriterThreshold: 0, useSynchronizationContext: false);

    private readonly Lock _lock = new();
    private readonly Pipe _received = new(NeverPausing);
    private readonly TaskCompletionSource<TunnelRefusedException?> _opened =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _credited;
    private int _sendable = WindowBytes;
    private int _receivable = WindowBytes;
    private int _readSinceCredit;

    /// <summary>Null while the stream is open, and after it was closed in order.</summary>
    private volatile string? _failure;

    /// <summary>Completes with null when the other end has accepted the stream.</summary>
    public Task<TunnelRefusedException?> Opened => _opened.Task;

    /// <summary>Completes when nothing more will arrive. What has arrived can still be read.</summary>
    public Task Ended => _ended.Task;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Tells the other end that its target is connected.</summary>
    public Task AcceptAsync() => writer.SendAsync(TunnelFrameType.Accept, id);

    public void Refuse(TunnelRefusedException refusal) =>
        EndHere(TunnelFrameType.Refuse, refusal.ToBytes(), refusal.Message);

    /// <summary>Ends the stream so that its reader gets an error, and does not take a part for the whole.</summary>
    public void Reset() => EndHere(TunnelFrameType.Reset, [], "the stream was reset");

    /// <summary>Handles a frame of this stream, without waiting.</summary>
    /// <exception cref="InvalidDataException">The other end has broken the rules of credit.</exception>
    public void Receive(TunnelFrameType type, ReadOnlySpan<byte> payload)
    {
        switch (type)
        {
            case TunnelFrameType.Accept:
                _opened.TrySetResult(null);
                break;
            case TunnelFrameType.Refuse:
                _opened.TrySetResult(TunnelRefusedException.Read(payload));
                End("the stream was refused");
                break;
            case TunnelFrameType.Data:
                Append(payload);
                break;
            case TunnelFrameType.Credit:
                AddCredit(payload);
                break;
            case TunnelFrameType.Close:
                End(failure: null);
                break;
            case TunnelFrameType.Reset:
                End("the connection behind the node's tunnel broke");
                break;
            default:
                // Later releases may add frames.
                break;
        }
    }

    /// <summary>Ends the stream without a frame. False if it had ended before.</summary>
    /// <param name="failure">What a reader gets after the last byte; null for a regular end.</param>
    public bool End(string? failure)
    {
        lock (_lock)
        {
            if (!_ended.TrySetResult())
            {
                return false;
            }

            _failure = failure;
            _received.Writer.Complete();
            _credited?.TrySetResult();
        }

        if (!_opened.Task.IsCompleted)
        {
            _opened.TrySetResult(new(TunnelRefusal.NoTunnel, failure ?? "the stream was closed"));
        }

        forget(id);
        return true;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ReadOnlySequence<byte> available = (await _received.Reader.ReadAsync(cancellationToken)).Buffer;
        bool isAtEnd = available.IsEmpty;
        int count = (int)Math.Min(available.Length, buffer.Length);
        available.Slice(0, count).CopyTo(buffer.Span);
        _received.Reader.AdvanceTo(available.GetPosition(count));
        if (isAtEnd && _failure is { } failure)
        {
            throw new IOException(failure);
        }

        GiveCredit(count);
        return count;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            int count = await TakeCreditAsync(Math.Min(buffer.Length, TunnelFrame.PayloadBytesMax), cancellationToken);
            if (!await writer.SendAsync(TunnelFrameType.Data, id, buffer.Span[..count]).WaitAsync(cancellationToken))
            {
                throw new IOException(_failure ?? "the tunnel has ended");
            }

            buffer = buffer[count..];
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        EndHere(TunnelFrameType.Close, [], "the stream is closed");
        base.Dispose(disposing);
    }

    private void EndHere(TunnelFrameType type, ReadOnlySpan<byte> payload, string failure)
    {
        if (End(failure))
        {
            _ = writer.SendAsync(type, id, payload);
        }
    }

    private void Append(ReadOnlySpan<byte> data)
    {
        lock (_lock)
        {
            if (data.Length > _receivable)
            {
                throw new InvalidDataException(
                    $"expected at most {_receivable} bytes of a stream, found {data.Length}");
            }

            // An empty frame would wake the reader with nothing to read, which means the end to it.
            if (!Ended.IsCompleted && !data.IsEmpty)
            {
                _receivable -= data.Length;
                _received.Writer.Write(data);
                // This pipe never pauses its writer, so the flush is complete when it returns.
                _ = _received.Writer.FlushAsync().AsTask();
            }
        }
    }

    private void AddCredit(ReadOnlySpan<byte> payload)
    {
        lock (_lock)
        {
            if (!BinaryPrimitives.TryReadUInt32BigEndian(payload, out uint count) || count > WindowBytes - _sendable)
            {
                throw new InvalidDataException("expected credit only for bytes that were sent");
            }

            _sendable += (int)count;
            _credited?.TrySetResult();
        }
    }

    private void GiveCredit(int count)
    {
        Span<byte> payload = stackalloc byte[sizeof(uint)];
        lock (_lock)
        {
            _readSinceCredit += count;
            if (_readSinceCredit < CreditBytesMin || Ended.IsCompleted)
            {
                return;
            }

            BinaryPrimitives.WriteUInt32BigEndian(payload, (uint)_readSinceCredit);
            (_receivable, _readSinceCredit) = (_receivable + _readSinceCredit, 0);
        }

        _ = writer.SendAsync(TunnelFrameType.Credit, id, payload);
    }

    /// <summary>Waits until at least one byte may be sent, and returns how many.</summary>
    private async ValueTask<int> TakeCreditAsync(int wanted, CancellationToken cancellation)
    {
        while (true)
        {
            Task credited;
            lock (_lock)
            {
                if (Ended.IsCompleted)
                {
                    throw new IOException(_failure ?? "the other end has closed the stream");
                }

                if (_sendable > 0)
                {
                    int count = Math.Min(wanted, _sendable);
                    _sendable -= count;
                    return count;
                }

                _credited = new(TaskCreationOptions.RunContinuationsAsynchronously);
                credited = _credited.Task;
            }

            await credited.WaitAsync(cancellation);
        }
    }
}
