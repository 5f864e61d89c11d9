using System.Runtime.InteropServices;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// The bytes of a response that are not sent yet. They do not move while they are written: a message's length is filled
/// in last. One user at a time, the call or the sender.
/// </summary>
internal sealed class ResponseBlocks(ConnectionMemory memory, bool hasOwnBlock)
{
    /// <summary>
    /// The size of the stream's own block: enough for most responses, which then need none from the pool.
    /// </summary>
    private const int OwnBytes = 1024;

    private readonly List<ResponseBlock> _blocks = new(capacity: 1);
    private byte[]? _own;
    private int _sent;

    public long Length { get; private set; }

    public Memory<byte> GetMemory(int sizeHint)
    {
        if (_blocks.Count > 0)
        {
            ResponseBlock last = _blocks[^1];
            if (last.Memory.Length - last.Written >= Math.Max(sizeHint, 1))
            {
                return last.Memory[last.Written..];
            }
        }

        ResponseBlock next = Next(sizeHint);
        _blocks.Add(next);
        return next.Memory;
    }

    public void Advance(int count)
    {
        CollectionsMarshal.AsSpan(_blocks)[^1].Written += count;
        Length += count;
    }

    /// <summary>Takes the first bytes out.</summary>
    public void MoveTo(Span<byte> target)
    {
        Length -= target.Length;
        int block = 0;
        while (!target.IsEmpty)
        {
            ResponseBlock first = _blocks[block];
            int count = Math.Min(target.Length, first.Written - _sent);
            first.Memory.Span.Slice(_sent, count).CopyTo(target);
            target = target[count..];
            _sent += count;
            if (_sent == first.Written)
            {
                first.Owner?.Dispose();
                _sent = 0;
                block++;
            }
        }

        _blocks.RemoveRange(0, block);
        if (Length == 0)
        {
            Clear();
        }
    }

    public void Clear()
    {
        foreach (ResponseBlock block in _blocks)
        {
            block.Owner?.Dispose();
        }

        _blocks.Clear();
        _sent = 0;
        Length = 0;
    }

    private ResponseBlock Next(int sizeHint)
    {
        if (hasOwnBlock && _blocks.Count == 0 && sizeHint <= OwnBytes)
        {
            return new ResponseBlock { Memory = _own ??= new byte[OwnBytes] };
        }

        IMemoryOwner<byte> owner = sizeHint <= memory.MaxBufferSize
            ? memory.Rent()
            : new LargeBlock(sizeHint, memory);
        return new ResponseBlock { Memory = owner.Memory, Owner = owner };
    }

    private struct ResponseBlock
    {
        public Memory<byte> Memory { get; init; }

        public IMemoryOwner<byte>? Owner { get; init; }

        public int Written { get; set; }
    }
}
