using System.Collections.Concurrent;
using Keelson.Base.Codec;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Memory blocks for the output of connections and their streams. Without the runtime's hosting, connections would use
/// the shared array pool (.NET 10), which keeps only a few dozen arrays per size. An event for thousands of streams
/// would then allocate a block for each, and spend most of its CPU time in garbage collection. Blocks beyond the pool's
/// capacity count as unsent responses.
/// </summary>
internal sealed class BlockPool : MemoryPool<byte>
{
    public const int BlockBytes = 4096;

    /// <summary>Enough for 16,384 streams that write at the same moment.</summary>
    private const long KeptBytesMax = 64L << 20;

    /// <summary>The maximum fraction of the memory that is kept.</summary>
    private const int MemoryDivisor = 64;

    private readonly ConcurrentQueue<PooledBlock> _kept = new();
    private readonly int _keptMax;
    private int _count;
    private int _allocated;

    public BlockPool(long memoryBytes, AdmissionGate responses)
    {
        Responses = responses;
        _keptMax = (int)(Math.Min(KeptBytesMax, memoryBytes / MemoryDivisor) / BlockBytes);
    }

    public override int MaxBufferSize => BlockBytes;

    /// <summary>The budget for unsent responses.</summary>
    public AdmissionGate Responses { get; }

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => Rent(minBufferSize, null);

    /// <param name="minBufferSize">At most the size of a block.</param>
    /// <param name="holder">Notified when the block is returned.</param>
    public IMemoryOwner<byte> Rent(int minBufferSize, ConnectionMemory? holder)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (_kept.TryDequeue(out PooledBlock? block))
        {
            Interlocked.Decrement(ref _count);
        }
        else
        {
            block = Create();
        }

        block.Take(holder);
        return block;
    }

    /// <summary>Counts an array outside of the pool as the blocks that it replaces.</summary>
    public void Count(int arrayBytes)
    {
        int blocks = BlocksOf(arrayBytes);
        int above = Math.Min(blocks, Interlocked.Add(ref _allocated, blocks) - _keptMax);
        if (above > 0)
        {
            Responses.Take((long)above * BlockBytes);
        }
    }

    /// <summary>Called when such an array is no longer used.</summary>
    public void Uncount(int arrayBytes)
    {
        int blocks = BlocksOf(arrayBytes);
        int above = Math.Min(blocks, Interlocked.Add(ref _allocated, -blocks) + blocks - _keptMax);
        if (above > 0)
        {
            Responses.GiveBack((long)above * BlockBytes);
        }
    }

    protected override void Dispose(bool disposing)
    {
    }

    private static int BlocksOf(int bytes) => (bytes + BlockBytes - 1) / BlockBytes;

    private void Return(PooledBlock block)
    {
        if (Interlocked.Increment(ref _count) <= _keptMax)
        {
            _kept.Enqueue(block);
        }
        else
        {
            Interlocked.Decrement(ref _count);
            Forget();
        }
    }

    private PooledBlock Create()
    {
        if (Interlocked.Increment(ref _allocated) > _keptMax)
        {
            Responses.Take(BlockBytes);
        }

        return new PooledBlock(this);
    }

    private void Forget()
    {
        if (Interlocked.Decrement(ref _allocated) >= _keptMax)
        {
            Responses.GiveBack(BlockBytes);
        }
    }

    private sealed class PooledBlock(BlockPool pool) : IMemoryOwner<byte>
    {
        private readonly byte[] _bytes = GC.AllocateUninitializedArray<byte>(BlockBytes);
        private ConnectionMemory? _holder;
        private int _isTaken;

        public Memory<byte> Memory => _bytes;

        public void Take(ConnectionMemory? holder)
        {
            _holder = holder;
            Volatile.Write(ref _isTaken, 1);
        }

        /// <summary>Returns the block only once per rental: two users of one block would mix their bytes.</summary>
        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isTaken, 0) == 1)
            {
                _holder?.Returned();
                _holder = null;
                BytePool.PoisonMemory(_bytes);
                pool.Return(this);
            }
        }
    }
}
