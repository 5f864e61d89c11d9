using Keelson.Store.Log;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Creates the <see cref="IBatchOrder"/> of a store, and decides which log entries a start may replay.
/// </summary>
internal interface IOrdering
{
    /// <summary>
    /// Whether a start applies this entry, the next one after the state of <paramref name="parts"/>. After the first
    /// entry that is not replayed, the rest of the log is left to the order.
    /// </summary>
    bool MayReplay(StoreParts parts, in LogEntryView entry);

    /// <summary>What a start applies for an entry that it replays.</summary>
    ReadOnlySpan<byte> BatchOf(LogEntryView entry) => entry.Payload;

    /// <summary>Creates the order once the store is open.</summary>
    IBatchOrder Create(OrderContext context);
}
