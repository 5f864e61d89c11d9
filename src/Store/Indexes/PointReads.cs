using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;

namespace Keelson.Store.Indexes;

/// <summary>Reads many single keys at one revision, in the cheapest way that a store offers.</summary>
internal static class PointReads
{
    /// <summary>Below a server's default limit.</summary>
    private const int OperationsMax = 100;

    /// <param name="like">Says at which revision, and whether with values. Its keys are ignored.</param>
    /// <returns>Null for each key that does not exist.</returns>
    public static async ValueTask<KeyValue?[]> ReadAsync(
        IKeelsonStore store, Bytes[] keys, RangeQuery like, CancellationToken cancellation)
    {
        if (store is KeyValueStore own && like.Revision is { } revision && revision <= own.Revision)
        {
            return own.ReadKeys(keys, revision, like.KeysOnly);
        }

        var found = new List<KeyValue?>(keys.Length);
        foreach (Bytes[] part in keys.Chunk(OperationsMax))
        {
            RangeQuery[] queries = Array.ConvertAll(part, key => like with { Keys = KeyRange.Single(key) });
            found.AddRange(store is IServerStore
                ? await ReadTogetherAsync(store, queries, cancellation)
                : await ReadEachAsync(store, queries, cancellation));
        }

        return [.. found];
    }

    public static RangeQuery At(Revision? revision, bool keysOnly = false) =>
        new() { Keys = default, Revision = revision, KeysOnly = keysOnly };

    private static KeyValue? OnlyOf(IReadOnlyList<KeyValue> found) => found is [var only] ? only : null;

    /// <summary>A server answers a transaction that only reads without its log.</summary>
    private static async Task<IEnumerable<KeyValue?>> ReadTogetherAsync(
        IKeelsonStore store, RangeQuery[] queries, CancellationToken cancellation)
    {
        try
        {
            var reads = new Transaction { Then = Array.ConvertAll(queries, Operation.Get) };
            return (await store.TransactAsync(reads, cancellation)).Results.Select(each => OnlyOf(each.KeyValues));
        }
        catch (StoreException exception) when (exception.Error is StoreError.TooManyOperations
            or StoreError.AnswerTooLarge or StoreError.RequestTooLarge)
        {
            return await ReadEachAsync(store, queries, cancellation);
        }
    }

    private static async Task<IEnumerable<KeyValue?>> ReadEachAsync(
        IKeelsonStore store, RangeQuery[] queries, CancellationToken cancellation)
    {
        var caller = new StoreCaller(cancellation);
        RangeResult[] results =
            await Task.WhenAll(queries.Select(query => LatestReads.RangeAsync(store, query, caller).AsTask()));
        return results.Select(static each => OnlyOf(each.KeyValues));
    }
}
