namespace Keelson.Store.Collections;

/// <summary>What was read no longer holds. A transaction, or the first page of a query, then begins again.</summary>
internal sealed class StaleReadException(string message) : InvalidOperationException(message)
{
    public static bool IsLike(Exception exception) =>
        exception is StaleReadException or StoreException { Error: StoreError.Compacted };
}
