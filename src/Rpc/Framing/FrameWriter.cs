using System.Buffers.Binary;
using System.IO.Pipelines;

namespace Keelson.Rpc.Framing;

/// <summary>
/// Writes one gRPC message directly into a pipe. Its prefix of five bytes is reserved first and filled in when the
/// length is known. Until <see cref="IsCommitted"/>, the pipe contains nothing of the message, and
/// <see cref="Discard"/> removes it completely.
/// </summary>
internal sealed class FrameWriter : IBufferWriter<byte>
{
    private PipeWriter? _pipe;
    private Memory<byte> _prefix;
    private Memory<byte> _block;
    private int _blockUsed;
    private long _length;
    private long? _announced;

    /// <summary>Called before a part of a message is flushed, which sends the response's headers.</summary>
    public Action? Flushing { get; init; }

    /// <summary>Whether bytes of the current message are in the pipe and cannot be withdrawn.</summary>
    public bool IsCommitted { get; private set; }

    /// <summary>The number of bytes in the message so far, without the prefix.</summary>
    public long Length => _length;

    public void Start(PipeWriter pipe)
    {
        _pipe = pipe;
        Discard();
    }

    public void Stop()
    {
        _pipe = null;
        Discard();
    }

    /// <summary>Removes the uncommitted message.</summary>
    public void Discard()
    {
        _prefix = default;
        _block = default;
        _blockUsed = 0;
        _length = 0;
        _announced = null;
        IsCommitted = false;
    }

    /// <summary>Fills in the length and adds the message to the pipe, which must still be flushed.</summary>
    public void End()
    {
        if (_announced is null)
        {
            Announce(_length);
        }

        Invariant.Require(_announced == _length);
        CommitBlock();
        Discard();
    }

    /// <summary>Fills in the length in advance, so that the message can leave in parts.</summary>
    public void Announce(long length)
    {
        if (_prefix.IsEmpty)
        {
            NextBlock(0);
        }

        Span<byte> prefix = _prefix.Span;
        prefix[0] = 0;
        BinaryPrimitives.WriteUInt32BigEndian(prefix[1..], (uint)length);
        _announced = length;
    }

    /// <summary>Waits until the connection has taken what was written of an announced message.</summary>
    /// <exception cref="OperationCanceledException">The client has left.</exception>
    public async ValueTask FlushPartAsync(CancellationToken cancellation)
    {
        Invariant.Require(_length <= _announced);
        CommitBlock();
        Flushing?.Invoke();
        if (await _pipe!.FlushAsync(cancellation) is { IsCompleted: true } or { IsCanceled: true })
        {
            throw new OperationCanceledException(cancellation);
        }
    }

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(_block.Length - _blockUsed));
        _blockUsed += count;
        _length += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_block.Length - _blockUsed < Math.Max(sizeHint, 1))
        {
            NextBlock(sizeHint);
        }

        return _block[_blockUsed..];
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    private void NextBlock(int sizeHint)
    {
        Invariant.Require(_pipe is not null);
        if (_prefix.IsEmpty)
        {
            _block = _pipe.GetMemory(sizeHint + FrameReader.PrefixBytes);
            _prefix = _block[..FrameReader.PrefixBytes];
            _blockUsed = FrameReader.PrefixBytes;
            return;
        }

        CommitBlock();
        _block = _pipe.GetMemory(sizeHint);
    }

    private void CommitBlock()
    {
        if (!_block.IsEmpty)
        {
            _pipe!.Advance(_blockUsed);
        }

        IsCommitted = true;
        _block = default;
        _blockUsed = 0;
    }
}
