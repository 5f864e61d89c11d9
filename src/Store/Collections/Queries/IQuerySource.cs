using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Queries;

internal readonly record struct EntryPage(QueryMoment Moment, List<Bytes> Entries, bool HasMore);

/// <param name="Last">The last entry that the page covers; null if nothing follows it.</param>
internal readonly record struct RowPage(QueryMoment Moment, List<QueryRow> Rows, Bytes? Last);

/// <summary>
/// What a query reads: a collection's own keys, or an index of it. An <i>entry</i> is what decides an item's place
/// there. A read without a moment is linearizable, and returns the moment for the next.
/// </summary>
internal interface IQuerySource<T>
{
    StoreCollection<T> Collection { get; }

    /// <summary>What all its entries begin with.</summary>
    Bytes Prefix { get; }

    /// <summary>The entries that stand for a key of the query.</summary>
    QueryRange RangeOf(object key);

    /// <summary>The same for all keys that begin like this one.</summary>
    QueryRange RangeOfPrefix(object prefix);

    Bytes[] EntriesOf(Bytes name, T value);

    ValueTask<EntryPage> ListAsync(QueryRange range, int limit, QueryMoment? moment, CancellationToken cancellation);

    ValueTask<RowPage> ReadAsync(QueryRange range, int limit, QueryMoment? moment, CancellationToken cancellation);

    ValueTask<(QueryMoment Moment, long Count)> CountAsync(
        QueryRange range, QueryMoment? moment, CancellationToken cancellation);

    /// <exception cref="InvalidOperationException">The value does not belong at that entry.</exception>
    void Verify(QueryRow row, T value, QueryMoment moment);

    /// <summary>Adds the conditions that no item has entered a range since a moment.</summary>
    ValueTask GuardAsync(GuardedWrite write, QueryRange range, QueryMoment moment, CancellationToken cancellation);

    /// <summary>One that has at least the changes of a range.</summary>
    ChangeFeed FeedOf(QueryRange range);
}
