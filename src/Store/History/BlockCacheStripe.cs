using System.Runtime.InteropServices;
using Keelson.Base.Memory;

namespace Keelson.Store.History;

/// <summary>A part of the <see cref="BlockCache"/> with its own lock.</summary>
internal sealed class BlockCacheStripe(EpochGate epochs, long bytesMax)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<BlockKey, int> _slots = new(BlockKey.Comparer);
    private readonly Stack<int> _free = [];
    private CachedBlock[] _entries = new CachedBlock[16];
    private int _count;
    private int _hand;
    private long _bytes;
    private long _evictions;
    private bool _wasFull;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Incremented at each eviction. If it has not changed, a block obtained before is still cached.</summary>
    public long Evictions => Volatile.Read(ref _evictions);

    public bool TryGet(BlockKey key, out NativeBlock block)
    {
        lock (_lock)
        {
            block = default;
            if (_slots.TryGetValue(key, out int slot))
            {
                _entries[slot].IsUsed = true;
                block = _entries[slot].Block;
            }

            return !block.IsNull;
        }
    }

    /// <summary>
    /// Finds a block with the expected length. The last block of a growing file may be cached with a shorter one.
    /// </summary>
    public bool TryGet(BlockKey key, int length, out NativeBlock block, out BlockIndex index)
    {
        lock (_lock)
        {
            if (_slots.TryGetValue(key, out int slot) && _entries[slot].Block.Length == length)
            {
                _entries[slot].IsUsed = true;
                block = _entries[slot].Block;
                index = _entries[slot].Index;
                return true;
            }
        }

        block = default;
        index = default;
        return false;
    }

    /// <summary>
    /// Transfers ownership of the block to the cache. The caller may use the returned bytes within its pin. A block
    /// that is already cached or too large is retired immediately. The index is empty for a block that has no frames.
    /// </summary>
    public NativeBlock Add(BlockKey key, NativeBlock block, BlockIndex index, out bool isKept)
    {
        lock (_lock)
        {
            isKept = true;
            if (_slots.TryGetValue(key, out int slot))
            {
                if (_entries[slot].Block.Length == block.Length)
                {
                    epochs.Retire(block);
                    return _entries[slot].Block;
                }

                Remove(slot);
            }

            if (block.Length > bytesMax)
            {
                isKept = false;
                epochs.Retire(block);
                return block;
            }

            while (_bytes + block.Length > bytesMax)
            {
                EvictOne();
                _wasFull = true;
            }

            Insert(key, block, index);
            return block;
        }
    }

    /// <inheritdoc cref="BlockCache.EvictUnused"/>
    public void EvictUnused()
    {
        lock (_lock)
        {
            for (int slot = 0; slot < _count && !_wasFull; slot++)
            {
                EvictUnlessUsed(slot);
            }

            _wasFull = false;
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            for (int slot = 0; slot < _count; slot++)
            {
                if (!_entries[slot].Block.IsNull)
                {
                    epochs.Retire(_entries[slot].Block);
                }
            }

            _slots.Clear();
            _free.Clear();
            _count = 0;
            Volatile.Write(ref _bytes, 0);
            Volatile.Write(ref _evictions, _evictions + 1);
        }
    }

    private void Insert(BlockKey key, NativeBlock block, BlockIndex index)
    {
        if (!_free.TryPop(out int slot))
        {
            if (_count == _entries.Length)
            {
                Array.Resize(ref _entries, _count * 2);
            }

            slot = _count++;
        }

        _entries[slot] = new CachedBlock { Key = key, Block = block, Index = index };
        _slots.Add(key, slot);
        Volatile.Write(ref _bytes, _bytes + block.Length);
    }

    private void EvictOne()
    {
        do
        {
            _hand = (_hand + 1) % _count;
        }
        while (!EvictUnlessUsed(_hand));
    }

    /// <summary>Returns whether a block was evicted. One that was used only loses its mark.</summary>
    private bool EvictUnlessUsed(int slot)
    {
        ref CachedBlock entry = ref _entries[slot];
        if (entry.Block.IsNull || entry.IsUsed)
        {
            entry.IsUsed = false;
            return false;
        }

        Remove(slot);
        return true;
    }

    private void Remove(int slot)
    {
        CachedBlock entry = _entries[slot];
        _entries[slot] = default;
        _slots.Remove(entry.Key);
        _free.Push(slot);
        Volatile.Write(ref _bytes, _bytes - entry.Block.Length);
        Volatile.Write(ref _evictions, _evictions + 1);
        epochs.Retire(entry.Block);
    }

    [StructLayout(LayoutKind.Auto)]
    private struct CachedBlock
    {
        public BlockKey Key { get; set; }

        public NativeBlock Block { get; set; }

        public BlockIndex Index { get; set; }

        public bool IsUsed { get; set; }
    }
}
