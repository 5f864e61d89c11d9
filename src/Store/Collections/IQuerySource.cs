using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections;

/// <summary>What a query reads: a collection's own keys, or an index of it.</summary>
internal interface IQuerySource<T>
{
    /// <summary>What all its keys in the store begin with.</summary>
    Bytes Prefix { get; }

    /// <summary>The keys in the store that stand for a key of the query.</summary>
    QueryRange RangeOf(object key);

    /// <summary>The same for all keys that begin like this one.</summary>
    QueryRange RangeOfPrefix(object prefix);

    /// <param name="place">Null for the first page, which is linearizable.</param>
    ValueTask<QueryPage<T>> ReadAsync(QueryRange range, int size, QueryPlace? place, CancellationToken cancellation);

    ValueTask<long> CountAsync(QueryRange range, CancellationToken cancellation);

    IAsyncEnumerable<CollectionState<T>> FollowAsync(QueryRange range, CancellationToken cancellation);
}
