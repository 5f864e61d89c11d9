using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections;

/// <summary>Reads a collection in the order of its own keys.</summary>
internal sealed class CollectionReader<T>(IKeelsonStore store, StoreCollection<T> collection, Bytes prefix)
    : IQuerySource<T>
{
    public Bytes Prefix => prefix;

    public QueryRange RangeOf(object key) => QueryRange.OfKey(IndexLayout.Concat(prefix, (Bytes)key));

    public QueryRange RangeOfPrefix(object prefix) => QueryRange.OfPrefix(IndexLayout.Concat(Prefix, (Bytes)prefix));

    public async ValueTask<QueryPage<T>> ReadAsync(
        QueryRange range, int size, QueryPlace? place, CancellationToken cancellation)
    {
        var query = new RangeQuery
        {
            Keys = range.Keys,
            IsDescending = range.IsDescending,
            Revision = place?.Revision,
            Limit = size,
        };
        RangeResult page = await LatestReads.RangeAsync(store, query, new StoreCaller(cancellation));
        RangePages.RequireOrder(query, page);
        Revision revision = place?.Revision ?? page.Revision;
        return new QueryPage<T>(
            revision,
            [.. page.KeyValues.Where(found => !collection.IsLock(found)).Select(collection.ItemOf)],
            page.More ? new QueryPlace(revision, revision, page.KeyValues[^1].Key) : null,
            RangePages.NextSize(store, page.KeyValues));
    }

    public async ValueTask<long> CountAsync(QueryRange range, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var query = new RangeQuery { Keys = range.Keys, CountOnly = true };
        return (await LatestReads.RangeAsync(store, query, new StoreCaller(cancellation))).Count;
    }

    public IAsyncEnumerable<CollectionState<T>> FollowAsync(QueryRange range, CancellationToken cancellation) =>
        CollectionFollower<T>.FollowAsync(store, collection, range, cancellation);
}
