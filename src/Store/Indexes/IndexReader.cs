using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Collections.Queries;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Reads the entries of an index, and their items.</summary>
/// <param name="select">The encoded keys of a value. It is this declaration's, while the index is shared.</param>
internal sealed class IndexReader<T>(StoreCollection<T> collection, DeclaredIndex index, Func<T, Bytes[]> select)
    : IQuerySource<T>
{
    public StoreCollection<T> Collection => collection;

    public DeclaredIndex Index => index;

    public Bytes Prefix => default;

    public QueryRange RangeOf(object key) => QueryRange.OfPrefix(IndexKeys.Encode(key));

    public QueryRange RangeOfPrefix(object prefix) => QueryRange.OfPrefix(IndexKeys.EncodePrefix(prefix));

    public Bytes[] EntriesOf(Bytes name, T value) =>
        Array.ConvertAll(select(value), key => IndexLayout.Concat(key, name));

    public ChangeFeed FeedOf(QueryRange range) => index.Feed;

    public async ValueTask<EntryPage> ListAsync(
        QueryRange range, int limit, QueryMoment? moment, CancellationToken cancellation)
    {
        moment = await CheckAsync(moment, cancellation);
        (List<Bytes> entries, bool hasMore) =
            await new CheckedEntries(index, moment).ListAsync(range, limit, cancellation);
        return new EntryPage(moment, entries, hasMore);
    }

    public async ValueTask<RowPage> ReadAsync(
        QueryRange range, int limit, QueryMoment? moment, CancellationToken cancellation)
    {
        moment = await CheckAsync(moment, cancellation);
        if (index.Store is KeyValueStore own && moment.Stale!.Count == 0 && moment.Revision <= own.Revision)
        {
            return Read(own, range, limit, moment);
        }

        (List<Bytes> entries, bool hasMore) =
            await new CheckedEntries(index, moment).ListAsync(range, limit, cancellation);
        var keys = new Bytes[entries.Count];
        for (int at = 0; at < keys.Length; at++)
        {
            keys[at] = index.Layout.ItemOf(IndexKeys.Split(entries[at]).Name);
        }

        KeyValue?[] found = (await PointReads.ReadAsync(index.Store, keys, moment.Revision, cancellation)).Found;
        var rows = new List<QueryRow>(keys.Length);
        for (int at = 0; at < keys.Length; at++)
        {
            rows.Add(new(entries[at], found[at] ?? throw index.Binding.Mismatch(IndexKeys.Split(entries[at]).Name)));
        }

        return new RowPage(moment, rows, hasMore ? entries[^1] : default(Bytes?));
    }

    public async ValueTask<(QueryMoment Moment, long Count)> CountAsync(
        QueryRange range, QueryMoment? moment, CancellationToken cancellation)
    {
        moment = await CheckAsync(moment, cancellation);
        return (moment, await new CheckedEntries(index, moment).CountAsync(range, cancellation));
    }

    public void Verify(QueryRow row, T value, QueryMoment moment)
    {
        (Bytes key, Bytes name) = IndexKeys.Split(row.Entry);
        if (select(value).Contains(key))
        {
            return;
        }

        // Two declarations with the same source may still differ, by what they have captured.
        bool isOutdated = !index.FindKeys(new StoredItem(row.Item)).Contains(key);
        throw isOutdated && index.Binding.TryLeave(moment.Index, name)
            ? index.Binding.Outdated()
            : index.Binding.Mismatch(name);
    }

    public async ValueTask GuardAsync(
        GuardedWrite write, QueryRange range, QueryMoment moment, CancellationToken cancellation)
    {
        // A write without the index shows in the entries only after its repair.
        IndexCheck settled = await index.Monitor.SettleAsync(progress: null, cancellation);
        await index.Audit.RequirePlacedAsync(settled, cancellation);
        if (settled.State.Id != moment.Index)
        {
            throw index.Binding.Outdated();
        }

        write.RequireUnchanged(index.Layout.Catalog, settled.State.Catalog.Modified);
        index.Set.GuardAgainstRivals(write, settled.State);
        Bytes entries = index.Layout.EntriesOf(moment.Index.Number);
        write.RequireQuiet(range.Below(entries), moment.Revision);
    }

    /// <summary>Without stale items, a local store reads the entries and their items in one pass.</summary>
    private RowPage Read(KeyValueStore own, QueryRange range, int limit, QueryMoment moment)
    {
        (List<QueryRow> rows, Bytes? last, Bytes? missing) = own.ReadRows(index.Layout, range, limit, moment);
        return missing is { } name ? throw index.Binding.Mismatch(name) : new RowPage(moment, rows, last);
    }

    /// <summary>The moment with its index and its stale items.</summary>
    private async ValueTask<QueryMoment> CheckAsync(QueryMoment? moment, CancellationToken cancellation)
    {
        if (moment?.Stale is not null)
        {
            return moment;
        }

        await collection.RequireVersionAsync(cancellation);
        if (moment is not null && moment.Index != default)
        {
            return await ContinueAsync(moment, cancellation);
        }

        IndexCheck check = await index.Monitor.CheckAsync(cancellation);
        if (moment is null && index.Audit.HasPassed(check))
        {
            return check.Moment;
        }

        await index.Audit.RequireDistinctAsync(check, isAsked: false, cancellation);
        if (moment is not null && moment.Revision != check.Revision)
        {
            check = await index.Monitor.RecallAsync(check.State.Id, moment.Revision, default, cancellation)
                ?? throw index.Binding.Outdated();
        }

        await index.Audit.RequirePlacedAsync(check, cancellation);
        return check.Moment;
    }

    /// <summary>For a later page, whose first one another program may have read.</summary>
    private async ValueTask<QueryMoment> ContinueAsync(QueryMoment moment, CancellationToken cancellation)
    {
        (Revision revision, Revision through, IndexId id) = moment;
        if (index.Binding.Id != id && (await index.Binding.OpenAsync(cancellation)).Id != id)
        {
            throw QueryPlace.Refuse();
        }

        if (through == revision)
        {
            return moment with { Stale = [] };
        }

        IndexCheck? check = await index.Monitor.RecallAsync(id, revision, through, cancellation);
        return check?.Moment ?? throw QueryPlace.Refuse();
    }
}
