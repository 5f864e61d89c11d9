using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Reads keys at one revision, in the cheapest way that a store offers.</summary>
internal static class PointReads
{
    /// <summary>Below a server's default limit.</summary>
    private const int OperationsMax = 100;

    /// <param name="revision">Null for a linearizable read.</param>
    /// <param name="keysOnly">So many of the first keys are read without their values.</param>
    /// <returns>Null for each key that does not exist.</returns>
    public static async ValueTask<(KeyValue?[] Found, Revision Revision)> ReadAsync(
        IKeelsonStore store, Bytes[] keys, Revision? revision, CancellationToken cancellation, int keysOnly = 0)
    {
        while (true)
        {
            try
            {
                if (store is not KeyValueStore own || revision > own.Revision)
                {
                    return await AskAsync(store, keys, revision, keysOnly, cancellation);
                }

                Revision at = revision ?? await own.SynchronizeAsync(new StoreCaller(cancellation));
                return (own.ReadKeys(keys, at, keysOnly), at);
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted && revision is null)
            {
                // The caller has asked for no particular revision.
            }
        }
    }

    /// <summary>Reads the first keys of a range, without their values.</summary>
    /// <param name="revision">Null for a linearizable read.</param>
    public static async ValueTask<(List<Bytes> Keys, bool HasMore, Revision Revision)> ListAsync(
        IKeelsonStore store, QueryRange range, long limit, Revision? revision, CancellationToken cancellation)
    {
        var query = new RangeQuery
        {
            Keys = range.Keys,
            IsDescending = range.IsDescending,
            Revision = revision,
            Limit = (int)Math.Min(limit, int.MaxValue - 1),
            KeysOnly = true,
        };
        if (store is KeyValueStore own && revision is { } at && at <= own.Revision)
        {
            (List<Bytes> keys, bool hasMore) = own.ListKeys(query);
            return (keys, hasMore, at);
        }

        RangeResult page = await LatestReads.RangeAsync(store, query, new StoreCaller(cancellation));
        RangePages.RequireOrder(query, page);
        return ([.. page.KeyValues.Select(static found => found.Key)], page.More, revision ?? page.Revision);
    }

    private static KeyValue? OnlyOf(IReadOnlyList<KeyValue> found) => found is [var only] ? only : null;

    private static async Task<(KeyValue?[], Revision)> AskAsync(
        IKeelsonStore store, Bytes[] keys, Revision? revision, int keysOnly, CancellationToken cancellation)
    {
        var found = new List<KeyValue?>(keys.Length);
        for (bool isTogether = store is IServerStore && keys.Length > 1; found.Count < keys.Length;)
        {
            // Separate reads show one revision only once the first has named it.
            int count = Math.Min(keys.Length - found.Count, isTogether || revision is not null ? OperationsMax : 1);
            RangeQuery[] queries =
            [
                .. from at in Enumerable.Range(found.Count, count)
                   let key = KeyRange.Single(keys[at])
                   select new RangeQuery { Keys = key, Revision = revision, KeysOnly = at < keysOnly },
            ];
            try
            {
                (IEnumerable<KeyValue?> part, Revision read) = await (isTogether
                    ? AskTogetherAsync(store, queries, cancellation)
                    : AskEachAsync(store, queries, cancellation));
                found.AddRange(part);
                revision ??= read;
            }
            catch (StoreException exception) when (isTogether && exception.Error
                is StoreError.TooManyOperations or StoreError.AnswerTooLarge or StoreError.RequestTooLarge
                or StoreError.NoSpace)
            {
                // Above its quota, etcd 3.5 refuses every transaction (etcdserver/quota.go: Available).
                isTogether = false;
            }
        }

        return ([.. found], revision ?? default);
    }

    /// <summary>A server answers a transaction that only reads without its log.</summary>
    private static async Task<(IEnumerable<KeyValue?>, Revision)> AskTogetherAsync(
        IKeelsonStore store, RangeQuery[] queries, CancellationToken cancellation)
    {
        var reads = new Transaction { Then = Array.ConvertAll(queries, Operation.Get) };
        TransactionResult result = await store.TransactAsync(reads, cancellation);
        return (result.Results.Select(static each => OnlyOf(each.KeyValues)), result.Revision);
    }

    private static async Task<(IEnumerable<KeyValue?>, Revision)> AskEachAsync(
        IKeelsonStore store, RangeQuery[] queries, CancellationToken cancellation)
    {
        var caller = new StoreCaller(cancellation);
        RangeResult[] results =
            await Task.WhenAll(queries.Select(query => LatestReads.RangeAsync(store, query, caller).AsTask()));
        return (results.Select(static each => OnlyOf(each.KeyValues)), results[0].Revision);
    }
}
