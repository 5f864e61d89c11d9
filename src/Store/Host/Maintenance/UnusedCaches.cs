using Keelson.Store.Host.Order;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Gives back the memory of leaves and values that nobody reads any more. The caches would otherwise fill with old
/// versions, however few keys there are. What is dropped mostly stays in the kernel's cache. Maintenance only.
/// </summary>
internal sealed class UnusedCaches(StoreParts parts)
{
    /// <summary>What was not read between two sweeps is dropped.</summary>
    public const long SweepMilliseconds = 60_000;

    private long? _sweptAt;

    /// <param name="now">In monotonic milliseconds.</param>
    public void SweepIfDue(long now)
    {
        _sweptAt ??= now;
        if (parts.Tuning.ShrinksWhenSlow && now - _sweptAt >= SweepMilliseconds)
        {
            _sweptAt = now;
            parts.Pages.EvictUnused();
            parts.History.Blocks.EvictUnused();
            parts.Epochs.Collect();
        }
    }
}
