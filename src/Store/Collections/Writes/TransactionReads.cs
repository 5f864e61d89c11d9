using Keelson.Base.Identity;
using Keelson.Store.Collections.Queries;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Writes;

/// <summary>
/// Reads at one revision for a transaction, and remembers what was read. The conditions of its commit then say that
/// each item is unchanged, and that nothing was put into each range.
/// </summary>
internal sealed class TransactionReads(IKeelsonStore store, CancellationToken cancellation)
{
    /// <summary>A store would refuse more conditions than these, so reading on for them is pointless.</summary>
    private const int CountedMax = 100_000;

    private readonly TurnLock _reading = new();
    private readonly GuardedWrite _conditions = new();
    private readonly HashSet<Bytes> _keys = [];

    /// <summary>The work that only a transaction which writes has to do for its conditions.</summary>
    private readonly List<Func<ValueTask>> _beforeCommit = [];

    private Revision? _revision;

    public IReadOnlyCollection<Bytes> Keys => _keys;

    /// <summary>Whether a read has failed, because its revision or its index is gone.</summary>
    public bool IsStale { get; private set; }

    private QueryMoment? Moment => _revision is { } revision ? new QueryMoment(revision) : null;

    public ValueTask<KeyValue?> GetAsync(Bytes key) => ReadAsync(async () =>
    {
        (KeyValue?[] found, _revision) = await PointReads.ReadAsync(store, [key], _revision, cancellation);
        if (_keys.Add(key))
        {
            _conditions.RequireUnchanged(key, found[0]?.ModRevision ?? default);
        }

        return found[0];
    });

    /// <param name="written">The transaction's own writes, by their keys in the store; null for a deletion.</param>
    public ValueTask<List<QueryHit<T>>> ListAsync<T>(QueryPlan<T> plan, Dictionary<Bytes, KeyValue?> written) =>
        ReadAsync(async () =>
        {
            IQuerySource<T> source = plan.Source;
            QueryRow[] own =
            [
                .. from item in written.Values.OfType<KeyValue>()
                   from entry in source.EntriesOf(source.Collection.NameOf(item), source.Collection.Decode(item))
                   select new QueryRow(entry, item),
            ];
            QueryRange? covered = null;
            var cursor = new QueryCursor<T>(plan, place: null)
            {
                Moment = Moment,
                Amend = (rest, page) =>
                {
                    QueryRange range = page.Last is { } last ? rest.UpTo(last) : rest;
                    covered = covered?.Span(range) ?? range;
                    Note(page.Rows);
                    IEnumerable<QueryRow> rows = page.Rows.Where(row => !written.ContainsKey(row.Item.Key))
                        .Concat(own.Where(row => range.Contains(row.Entry)));
                    return [.. rows.OrderBy(static row => row.Entry, range.Order)];
                },
            };
            List<QueryHit<T>> hits = await cursor.ReadAllAsync(cancellation);
            QueryMoment moment = cursor.Moment!;
            _revision = moment.Revision;
            _beforeCommit.Add(() => source.GuardAsync(_conditions, covered!.Value, moment, cancellation));
            return hits;
        });

    /// <summary>The items are read only if the transaction then writes.</summary>
    public ValueTask<long> CountAsync<T>(IQuerySource<T> source, QueryRange range) => ReadAsync(async () =>
    {
        (QueryMoment moment, long count) = await source.CountAsync(range, Moment, cancellation);
        _revision = moment.Revision;
        _beforeCommit.Add(async () =>
        {
            if (count > CountedMax)
            {
                throw StoreException.Because(
                    StoreError.TooManyOperations,
                    $"it has counted {count} items and then writes, which takes a condition for each. Keep the number "
                    + $"in an item instead; the limit is {nameof(StoreOptions.TransactionOperationsMax)}");
            }

            for (QueryRange? rest = count == 0 ? null : range; rest is { } next;)
            {
                RowPage page = await source.ReadAsync(next, GuardedWrite.FlatMax, moment, cancellation);
                Note(page.Rows);
                rest = page.Last is { } last ? next.Behind(last) : null;
            }

            await source.GuardAsync(_conditions, range, moment, cancellation);
        });
        return count;
    });

    public ValueTask<GuardedWrite> FinishAsync() => ReadAsync(async () =>
    {
        foreach (Func<ValueTask> step in _beforeCommit)
        {
            await step();
        }

        return _conditions;
    });

    private void Note(List<QueryRow> rows)
    {
        foreach ((_, KeyValue item) in rows.Where(row => _keys.Add(row.Item.Key)))
        {
            _conditions.RequireUnchanged(item.Key, item.ModRevision);
        }
    }

    /// <summary>A callback may start several reads at once, and the first must fix the revision for all.</summary>
    private async ValueTask<TResult> ReadAsync<TResult>(Func<ValueTask<TResult>> read)
    {
        CallerContext.Leave();
        await _reading.EnterAsync(cancellation);
        try
        {
            return await read();
        }
        catch (Exception exception) when (StaleReadException.IsLike(exception))
        {
            IsStale = true;
            throw;
        }
        finally
        {
            _reading.Exit();
        }
    }
}
