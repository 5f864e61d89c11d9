using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Sends a <see cref="GuardedWrite"/> in the cheapest way that a store offers.</summary>
internal static class GuardedWrites
{
    /// <summary>
    /// The items of one transaction in a store that is embedded in one program. There a transaction is never nested,
    /// and seldom repeated.
    /// </summary>
    public const int EmbeddedItemsMax = 64;

    /// <returns>Null if a condition is false.</returns>
    public static ValueTask<Revision?> SendAsync(
        IKeelsonStore store, GuardedWrite write, CancellationToken cancellation) =>
        store is KeyValueStore own && own.TakesDirectly(write)
            ? own.WriteAsync(write, cancellation)
            : TransactAsync(store, write, cancellation);

    private static async ValueTask<Revision?> TransactAsync(
        IKeelsonStore store, GuardedWrite write, CancellationToken cancellation)
    {
        try
        {
            TransactionResult result = await store.TransactAsync(write.Finish(), cancellation);
            return result.Succeeded ? result.Revision : default(Revision?);
        }
        catch (StoreException refusal) when (GuardedWrite.IsConflict(refusal))
        {
            return null;
        }
    }
}
