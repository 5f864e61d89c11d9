using Keelson.Base.Codec;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Server.Http2;

/// <summary>A block for a writer that needs more contiguous memory than the pool's blocks have.</summary>
internal sealed class LargeBlock : IMemoryOwner<byte>
{
    private readonly ConnectionMemory _memory;
    private byte[]? _bytes;

    public LargeBlock(int size, ConnectionMemory memory)
    {
        _memory = memory;
        _bytes = BytePool.Rent(size);
        memory.HoldArray(_bytes.Length);
    }

    public Memory<byte> Memory => _bytes;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _bytes, null) is { } bytes)
        {
            _memory.FreeArray(bytes.Length);
            BytePool.Return(bytes);
        }
    }
}
