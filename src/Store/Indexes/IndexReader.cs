using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Reads the entries of an index, corrects them for stale items, and reads their items.</summary>
internal sealed class IndexReader<T>(DeclaredIndex<T> index) : IQuerySource<T>
{
    private readonly IndexLayout _layout = index.Layout;
    private readonly IndexKeeper _keeper = new(index.Monitor);

    public DeclaredIndex<T> Index => index;

    public Bytes Prefix => _layout.Entries;

    /// <summary>The entries of unreadable items lie behind it.</summary>
    public QueryRange All => new(Prefix, _layout.EntriesOf(IndexKeys.Unreadable).Start);

    public QueryRange RangeOf(object key) => QueryRange.OfPrefix(IndexLayout.Concat(Prefix, IndexKeys.Encode(key)));

    public QueryRange RangeOfPrefix(object prefix) =>
        QueryRange.OfPrefix(IndexLayout.Concat(Prefix, IndexKeys.EncodePrefix(prefix)));

    public async ValueTask<QueryPage<T>> ReadAsync(
        QueryRange range, int size, QueryPlace? place, CancellationToken cancellation)
    {
        if (place is not null)
        {
            IEnumerable<StaleItem> stale =
                place.Through == place.Revision ? [] : await index.Monitor.RecallAsync(place, cancellation);
            return await ReadAtAsync(range, size, place, Correct(range, stale), cancellation);
        }

        while (true)
        {
            IndexCheck check = await index.Monitor.CheckAsync(cancellation);
            Correction? correction = check.Stale.Count == 0 ? null : Correct(range, check.Stale.Values);
            // The later pages take a place whose two revisions are equal for one without stale items.
            Revision through = correction is null ? check.Revision : Math.Min(check.Through, check.Revision - 1);
            var start = new QueryPlace(check.Revision, through, default);
            try
            {
                return await ReadAtAsync(range, size, start, correction, cancellation);
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                // The caller has asked for no particular revision.
            }
        }
    }

    public async ValueTask<long> CountAsync(QueryRange range, CancellationToken cancellation)
    {
        CallerContext.Leave();
        while (true)
        {
            IndexCheck check = await index.Monitor.CheckAsync(cancellation);
            var query = new RangeQuery { Keys = range.Keys, Revision = check.Revision, CountOnly = true };
            try
            {
                long count = (await LatestReads.RangeAsync(index.Store, query, new StoreCaller(cancellation))).Count;
                return Correct(range, check.Stale.Values) is { } by ? count - by.Stored.Count + by.Wanted.Count : count;
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                // The caller has asked for no particular revision.
            }
        }
    }

    public IAsyncEnumerable<CollectionState<T>> FollowAsync(QueryRange range, CancellationToken cancellation) =>
        IndexFollower<T>.FollowAsync(index, _keeper, range, cancellation);

    /// <summary>Null if the range has no entry of a stale item, and should have none.</summary>
    private Correction? Correct(QueryRange range, IEnumerable<StaleItem> stale)
    {
        IEnumerable<Bytes> EntriesOf(Func<StaleItem, Bytes[]> keys) =>
            stale.SelectMany(keys, (item, key) => _layout.EntryOf(key, item.Name)).Where(range.Contains);

        var correction = new Correction(
            [.. EntriesOf(static item => StaleItem.KeysIn(item.Receipt))], [.. EntriesOf(static item => item.Keys)]);
        return correction.Stored.Count + correction.Wanted.Count == 0 ? null : correction;
    }

    private async ValueTask<QueryPage<T>> ReadAtAsync(
        QueryRange range, int size, QueryPlace place, Correction? correction, CancellationToken cancellation)
    {
        (List<Bytes> entries, bool hasMore) =
            await ReadEntriesAsync(range, size + (long)(correction?.Stored.Count ?? 0), place.Revision, cancellation);
        if (correction is not null)
        {
            entries = [.. entries.Except(correction.Stored).Concat(correction.Wanted).Order(range.Order)];
            hasMore |= entries.Count > size;
        }

        var keys = new Bytes[Math.Min(size, entries.Count)];
        for (int at = 0; at < keys.Length; at++)
        {
            keys[at] = _layout.ItemOf(_layout.Split(entries[at]).Name);
        }

        KeyValue?[] found = await PointReads.ReadAsync(index.Store, keys, PointReads.At(place.Revision), cancellation);
        var items = new CollectionItem<T>[keys.Length];
        for (int at = 0; at < items.Length; at++)
        {
            (Bytes key, Bytes name) = _layout.Split(entries[at]);
            CollectionItem<T>? item = found[at] is { } stored ? index.Collection.ItemOf(stored) : null;
            items[at] = item is not null && index.KeysOf(item.Value).Contains(key)
                ? item
                : throw index.Monitor.Repair.Mismatch(name);
        }

        QueryPlace? next = hasMore ? place with { Last = entries[keys.Length - 1] } : null;
        return new QueryPage<T>(place.Revision, items, next, hasMore ? RangePages.NextSize(index.Store, found!) : 0);
    }

    private async ValueTask<(List<Bytes> Entries, bool HasMore)> ReadEntriesAsync(
        QueryRange range, long limit, Revision revision, CancellationToken cancellation)
    {
        var query = new RangeQuery
        {
            Keys = range.Keys,
            IsDescending = range.IsDescending,
            Revision = revision,
            Limit = (int)Math.Min(limit, int.MaxValue - 1),
            KeysOnly = true,
        };
        if (index.Store is KeyValueStore own && revision <= own.Revision)
        {
            return own.ListKeys(query);
        }

        RangeResult page = await LatestReads.RangeAsync(index.Store, query, new StoreCaller(cancellation));
        RangePages.RequireOrder(query, page);
        return ([.. page.KeyValues.Select(static entry => entry.Key)], page.More);
    }

    /// <param name="Stored">The entries that the stale items have.</param>
    /// <param name="Wanted">Those that they should have.</param>
    private sealed record Correction(List<Bytes> Stored, List<Bytes> Wanted);
}
