using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Queries;

/// <summary>Reads a collection in the order of its own keys, which are its entries.</summary>
internal sealed class CollectionReader<T>(StoreCollection<T> collection) : IQuerySource<T>
{
    public StoreCollection<T> Collection => collection;

    public Bytes Prefix => collection.Prefix;

    public QueryRange RangeOf(object key) => QueryRange.OfKey(IndexLayout.Concat(Prefix, (Bytes)key));

    public QueryRange RangeOfPrefix(object prefix) => QueryRange.OfPrefix(IndexLayout.Concat(Prefix, (Bytes)prefix));

    public Bytes[] EntriesOf(Bytes name, T value) => [IndexLayout.Concat(Prefix, name)];

    public async ValueTask<EntryPage> ListAsync(
        QueryRange range, int limit, QueryMoment? moment, CancellationToken cancellation)
    {
        var (keys, hasMore, revision) =
            await PointReads.ListAsync(collection.Store, range, limit, moment?.Revision, cancellation);
        return new EntryPage(moment ?? new QueryMoment(revision), keys, hasMore);
    }

    public async ValueTask<RowPage> ReadAsync(
        QueryRange range, int limit, QueryMoment? moment, CancellationToken cancellation)
    {
        await collection.RequireVersionAsync(cancellation);
        var query = new RangeQuery
        {
            Keys = range.Keys,
            IsDescending = range.IsDescending,
            Revision = moment?.Revision,
            Limit = limit,
        };
        RangeResult page = await LatestReads.RangeAsync(collection.Store, query, new StoreCaller(cancellation));
        RangePages.RequireOrder(query, page);
        return new RowPage(
            moment ?? new QueryMoment(page.Revision),
            [.. from found in page.KeyValues where !collection.IsNoItem(found) select new QueryRow(found.Key, found)],
            page.More ? page.KeyValues[^1].Key : default(Bytes?));
    }

    public async ValueTask<(QueryMoment Moment, long Count)> CountAsync(
        QueryRange range, QueryMoment? moment, CancellationToken cancellation)
    {
        var query = new RangeQuery { Keys = range.Keys, Revision = moment?.Revision, CountOnly = true };
        RangeResult read = await LatestReads.RangeAsync(collection.Store, query, new StoreCaller(cancellation));
        return (moment ?? new QueryMoment(read.Revision), read.Count);
    }

    public void Verify(QueryRow row, T value, QueryMoment moment)
    {
        // An item is always at its own key.
    }

    public ValueTask GuardAsync(
        GuardedWrite write, QueryRange range, QueryMoment moment, CancellationToken cancellation)
    {
        write.RequireQuiet(range, moment.Revision);
        return default;
    }

    public ChangeFeed FeedOf(QueryRange range) =>
        new(collection.Store, range.Keys, found => collection.IsNoItem(found) ? [] : [found.Key]);
}
