using Keelson.Store.Host.Order;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Decides when a store with a plain history begins to compress it. Release 0.6.0 cannot open the store after that, so
/// this waits until whoever has upgraded it has had time to go back. Maintenance only.
/// </summary>
/// <param name="openedAt">In monotonic milliseconds.</param>
internal sealed class CompressionStart(StoreParts parts, long openedAt)
{
    /// <summary>Called before a checkpoint, whose root records the decision.</summary>
    /// <param name="now">In monotonic milliseconds.</param>
    public void BeginIfDue(long now)
    {
        if (!parts.History.IsCompressing && now - openedAt >= parts.Tuning.CompressionDelay.TotalMilliseconds)
        {
            parts.CompressIfAllowed();
        }
    }
}
