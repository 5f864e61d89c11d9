using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Queries;

internal readonly record struct QueryHit<T>(QueryRow Row, CollectionItem<T> Item);

/// <summary>Reads the items of a query page by page, all at one moment.</summary>
/// <param name="place">Null to begin with the first page.</param>
internal sealed class QueryCursor<T>(QueryPlan<T> plan, QueryPlace? place)
{
    private const int FirstSize = 16;
    private const int SkippedPerRead = 10_000;
    private const int SetbacksMax = 10;

    private Bytes? _last = place?.Last;
    private long _passed = place?.Passed ?? 0;
    private int _limitMax = int.MaxValue;

    /// <summary>Null until the first read, which then is linearizable.</summary>
    public QueryMoment? Moment { get; set; } = place?.Moment;

    /// <summary>Sees every page that is read from a range, and returns the rows to use instead.</summary>
    public Func<QueryRange, RowPage, List<QueryRow>>? Amend { get; init; }

    /// <summary>Gets the items that cannot be read, which are then left out. Without it, they fail the read.</summary>
    public Action<KeyValue, Exception>? Unreadable { get; init; }

    public bool HasEnded { get; private set; }

    /// <summary>How many items a page should have, if the next ones are as large as the last.</summary>
    public int NextSize { get; private set; } = FirstSize;

    /// <summary>Null after the last page.</summary>
    public QueryPlace? Next => HasEnded ? null : new QueryPlace(Moment, _last!.Value, _passed);

    public async ValueTask<List<QueryHit<T>>> ReadAllAsync(CancellationToken cancellation)
    {
        List<QueryHit<T>> all = await ReadAsync(NextSize, cancellation);
        while (!HasEnded)
        {
            all.AddRange(await ReadAsync(NextSize, cancellation));
        }

        return all;
    }

    /// <summary>Only the last page has fewer items than asked for.</summary>
    public async ValueTask<List<QueryHit<T>>> ReadAsync(int size, CancellationToken cancellation)
    {
        size = (int)Math.Clamp(plan.Taken - _passed, 0, size);
        for (int setbacks = Moment is null ? 0 : SetbacksMax; ; setbacks++, Moment = null)
        {
            try
            {
                var hits = new List<QueryHit<T>>(Math.Min(size, NextSize));
                bool hasMore = await FillAsync(hits, size, cancellation);
                _passed += hits.Count;
                HasEnded = !hasMore || _passed >= plan.Taken;
                if (hits.Count > 0)
                {
                    _last = hits[^1].Row.Entry;
                }

                return hits;
            }
            catch (Exception exception) when (setbacks < SetbacksMax && StaleReadException.IsLike(exception))
            {
                // The caller has asked for no particular revision.
            }
        }
    }

    /// <returns>Whether more items follow.</returns>
    private async ValueTask<bool> FillAsync(List<QueryHit<T>> hits, int size, CancellationToken cancellation)
    {
        QueryRange rest = _last is { } last ? plan.Range.Behind(last) : plan.Range;
        long skipped = _last is null ? plan.Skipped : 0;
        while (skipped > 0 && plan.Filter is null && Amend is null)
        {
            int limit = (int)Math.Min(skipped, SkippedPerRead);
            (Moment, List<Bytes> entries, bool hasMore) =
                await plan.Source.ListAsync(rest, limit, Moment, cancellation);
            if (!hasMore)
            {
                return false;
            }

            (rest, skipped) = (rest.Behind(entries[^1]), skipped - entries.Count);
        }

        // With a filter, only a further item that passes it shows that the page is not the last.
        bool looksAhead = plan.Filter is not null && _passed + size < plan.Taken;
        // How many rows a filter needs is not known. Reads that double cost at most twice as much as those rows.
        for (long guess = size + 1L; ; guess = Math.Min(guess * 2, int.MaxValue))
        {
            int wanted = plan.Filter is null && skipped == 0 ? size - hits.Count : (int)Math.Min(guess, NextSize);
            RowPage page = await ReadFittingAsync(rest, Math.Max(wanted, 1), cancellation);
            foreach (QueryRow row in Amend?.Invoke(rest, page) ?? page.Rows)
            {
                if (hits.Count == size && !looksAhead)
                {
                    return true;
                }

                if (Decode(row) is not { } item || skipped-- > 0)
                {
                    continue;
                }

                if (hits.Count == size)
                {
                    return true;
                }

                skipped = 0;
                hits.Add(new QueryHit<T>(row, item));
            }

            if (page.Last is not { } covered || (hits.Count == size && !looksAhead))
            {
                return page.Last is not null;
            }

            rest = rest.Behind(covered);
        }
    }

    /// <summary>Large values may follow small ones.</summary>
    private async ValueTask<RowPage> ReadFittingAsync(QueryRange range, int limit, CancellationToken cancellation)
    {
        limit = Math.Min(limit, _limitMax);
        try
        {
            RowPage page = await plan.Source.ReadAsync(range, limit, Moment, cancellation);
            Moment = page.Moment;
            if (page is { Last: not null, Rows.Count: > 0 })
            {
                NextSize =
                    RangePages.NextSize(plan.Source.Collection.Store, page.Rows.ConvertAll(static row => row.Item));
            }

            return page;
        }
        catch (StoreException exception) when (exception.Error == StoreError.AnswerTooLarge && limit > 1)
        {
            return await ReadFittingAsync(range, _limitMax = limit / 2, cancellation);
        }
    }

    /// <summary>Null for an item that the query leaves out.</summary>
    private CollectionItem<T>? Decode(QueryRow row)
    {
        try
        {
            CollectionItem<T> item = plan.Source.Collection.ItemOf(row.Item);
            plan.Source.Verify(row, item.Value, Moment!);
            return plan.Filter?.Invoke(item.Value) == false ? null : item;
        }
        catch (Exception exception)
            when (Unreadable is not null && exception is not (OutOfMemoryException or StaleReadException))
        {
            Unreadable(row.Item, exception);
            return null;
        }
    }
}
