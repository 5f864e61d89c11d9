using System.Runtime.CompilerServices;
using Keelson.Base.Memory;

namespace Keelson.Store.History;

/// <summary>
/// Caches blocks of segment files, up to a number of bytes. Each stripe evicts with the CLOCK algorithm (Corbató, "A
/// Paging Experiment with the Multics System", 1968): a block that was read again since the hand last passed stays, and
/// one that a scan read once goes.
/// </summary>
/// <remarks>
/// Guarantees: a block obtained inside an epoch pin stays readable until the pin ends, even if it is evicted. A block
/// larger than a stripe is never cached. Any thread.
/// </remarks>
internal sealed class BlockCache : IDisposable
{
    /// <summary>
    /// Enough that readers of different blocks rarely wait for each other; each lock is held for tens of nanoseconds.
    /// </summary>
    private const int StripesMax = 16;

    /// <summary>A small cache has fewer stripes, so that a large value still fits into one.</summary>
    private const long StripeBytesMin = 1 << 20;

    private readonly BlockCacheStripe[] _stripes;

    public BlockCache(EpochGate epochs, long bytesMax)
    {
        int stripes = (int)Math.Clamp(bytesMax / StripeBytesMin, 1, StripesMax);
        _stripes = new BlockCacheStripe[stripes];
        for (int index = 0; index < stripes; index++)
        {
            _stripes[index] = new BlockCacheStripe(epochs, bytesMax / stripes);
        }
    }

    /// <summary>Bytes of cached blocks.</summary>
    public long Bytes => _stripes.Sum(stripe => stripe.Bytes);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public BlockCacheStripe StripeOf(BlockKey key)
    {
        // Fibonacci hashing spreads neighbouring blocks and segments over the stripes.
        ulong mixed = unchecked((key.Segment + ((ulong)(uint)key.Offset >> 8)) * 0x9E3779B97F4A7C15);
        return _stripes[(int)((mixed >> 32) * (uint)_stripes.Length >> 32)];
    }

    /// <summary>
    /// Evicts the blocks that were not read again since the last call. A stripe that was full meanwhile keeps them: its
    /// hand has cleared the marks of blocks that are in use.
    /// </summary>
    public void EvictUnused() => Array.ForEach(_stripes, static stripe => stripe.EvictUnused());

    public void Dispose()
    {
        foreach (BlockCacheStripe stripe in _stripes)
        {
            stripe.Clear();
        }
    }
}
