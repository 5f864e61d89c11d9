using System.Runtime.CompilerServices;
using Keelson.Store.Collections.Queries;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

/// <summary>
/// The items of a collection in the order of their keys, or of an index. Each condition returns a narrower query, and
/// reads nothing. Every read is linearizable, and shows one revision.
/// </summary>
/// <example><code>
/// CollectionPage&lt;Order&gt; newest = await byCustomer.WithFirst("ada").Descending().GetPageAsync(20);
/// </code></example>
/// <typeparam name="T">The type of the values.</typeparam>
/// <typeparam name="TKey">The type of the keys by which they are ordered.</typeparam>
public class CollectionQuery<T, TKey>
{
    internal CollectionQuery(QueryPlan<T> plan) => Plan = plan;

    internal QueryPlan<T> Plan { get; }

    private QueryRange Range => Plan.Range;

    /// <summary>In LINQ, a condition behind Skip or Take would apply to their result.</summary>
    private QueryPlan<T> Whole => Plan.HasWindow
        ? throw new InvalidOperationException("expected Skip and Take last in a query, found a condition behind them")
        : Plan;

    /// <summary>The items with this key.</summary>
    public CollectionQuery<T, TKey> EqualTo(TKey key) => Over(Range.Within(RangeOf(key)));

    /// <summary>The items with this key or a greater one.</summary>
    public CollectionQuery<T, TKey> From(TKey key) => Over(Range.From(RangeOf(key).Start));

    /// <summary>The items with a greater key.</summary>
    public CollectionQuery<T, TKey> After(TKey key) => Over(Range.From(RangeOf(key).End));

    /// <summary>The items with a smaller key.</summary>
    public CollectionQuery<T, TKey> Before(TKey key) => Over(Range.Before(RangeOf(key).Start));

    /// <summary>The items with this key or a smaller one.</summary>
    public CollectionQuery<T, TKey> Through(TKey key) => Over(Range.Before(RangeOf(key).End));

    /// <summary>
    /// The items whose key begins with this text. In a tuple the last part is that text, and the others must be equal.
    /// </summary>
    /// <exception cref="ArgumentException">The key does not end with a text.</exception>
    public CollectionQuery<T, TKey> StartingWith(TKey prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return Over(Range.Within(Plan.Source.RangeOfPrefix(prefix)));
    }

    /// <summary>The same items, beginning with the greatest key.</summary>
    public CollectionQuery<T, TKey> Descending() => Over(Range with { IsDescending = true });

    /// <summary>
    /// The items for which a predicate holds. It runs in this program, for every item in the range that is read, so
    /// narrow that by keys first.
    /// </summary>
    public CollectionQuery<T, TKey> Where(Func<T, bool> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        Func<T, bool>? earlier = Whole.Filter;
        return new(Plan with { Filter = earlier is null ? predicate : value => earlier(value) && predicate(value) });
    }

    /// <summary>
    /// The items behind the first ones, for a page by its number. Only their keys are read, unless the query has a
    /// predicate.
    /// </summary>
    public CollectionQuery<T, TKey> Skip(long count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        long taken = Plan.Taken == long.MaxValue ? Plan.Taken : Math.Max(0, Plan.Taken - count);
        return new(Plan with { Skipped = Plan.Skipped + Math.Min(count, long.MaxValue - Plan.Skipped), Taken = taken });
    }

    /// <summary>Only the first items. A view of the result keeps that many, such as the newest twenty.</summary>
    public CollectionQuery<T, TKey> Take(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return new(Plan with { Taken = Math.Min(Plan.Taken, count) });
    }

    /// <summary>Reads one page. All pages show the revision of the first.</summary>
    /// <param name="size">The most items that the page may have.</param>
    /// <param name="continuationToken">
    /// That of the page before; null or empty for the first. It is signed, so it may come from a client.
    /// </param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="StoreException">
    /// Malformed: the token is not one of this query. Compacted: the revision of the first page can no longer be read;
    /// begin again.
    /// </exception>
    public async ValueTask<CollectionPage<T>> GetPageAsync(
        int size, string? continuationToken = null, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(size);
        (StoreCollection<T> collection, Bytes prefix) = (Plan.Source.Collection, Plan.Source.Prefix);
        var caller = new StoreCaller(cancellationToken);
        QueryPlace? place = null;
        if (!string.IsNullOrEmpty(continuationToken))
        {
            (Bytes token, bool isSigned) =
                await PageSigner.Of(collection.Store).OpenAsync(continuationToken, collection.Prefix, caller);
            place = QueryPlace.Read(token, isSigned, Range, prefix);
        }

        var cursor = new QueryCursor<T>(Plan, place);
        List<QueryHit<T>> hits = await cursor.ReadAsync(size, cancellationToken);
        string? next = cursor.Next is { } rest
            ? await PageSigner.Of(collection.Store).SignAsync(rest.Encode(Range, prefix), collection.Prefix, caller)
            : null;
        return new CollectionPage<T>(cursor.Moment!.Revision, hits.ConvertAll(static hit => hit.Item), next);
    }

    /// <summary>Reads all items, however many there are, with little memory.</summary>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="StoreException">Compacted: the revision was compacted before the end was reached.</exception>
    public async IAsyncEnumerable<CollectionItem<T>> EnumerateAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var cursor = new QueryCursor<T>(Plan, place: null); !cursor.HasEnded;)
        {
            // After a yield this runs in the caller's synchronization context again.
            CallerContext.Leave();
            foreach (QueryHit<T> hit in await cursor.ReadAsync(cursor.NextSize, cancellationToken))
            {
                yield return hit.Item;
            }
        }
    }

    /// <summary>
    /// Counts the items. That takes Keelson O(log n), and etcd a walk. Only a query with a predicate reads them.
    /// </summary>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async ValueTask<long> CountAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        while (Plan.Filter is null)
        {
            try
            {
                return Plan.Clamp((await Plan.Source.CountAsync(Range, moment: null, cancellationToken)).Count);
            }
            catch (StoreException exception) when (exception is { Error: StoreError.Compacted, InnerException: null })
            {
                // The caller has asked for no particular revision.
            }
        }

        return await EnumerateAsync(cancellationToken).LongCountAsync(cancellationToken);
    }

    /// <summary>
    /// Returns the query's items, and then again after each change among them, until it is cancelled. A state's items
    /// enumerate in the order of the query.
    /// </summary>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="StoreException">Stopped: the store was closed or has failed. PermissionDenied.</exception>
    public IAsyncEnumerable<CollectionState<T>> WatchAsync(CancellationToken cancellationToken = default) =>
        QueryFollower<T>.FollowAsync(Plan, cancellationToken);

    /// <summary>Reads the query's items into memory, and keeps that copy current until it is disposed.</summary>
    /// <param name="cancellationToken">Cancels the wait for the first list.</param>
    public ValueTask<LiveView<T>> OpenViewAsync(CancellationToken cancellationToken = default) =>
        LiveView<T>.OpenAsync(WatchAsync, cancellationToken);

    /// <summary>The items whose key is a tuple that begins with these parts.</summary>
    internal CollectionQuery<T, TKey> WithParts(object? parts) =>
        Over(Range.Within(QueryRange.OfPrefix(IndexLayout.Concat(Plan.Source.Prefix, IndexKeys.EncodeParts(parts)))));

    private protected QueryRange RangeOf(TKey key)
    {
        // An item whose key is null is in no index, so an empty result would mislead.
        ArgumentNullException.ThrowIfNull(key);
        return Plan.Source.RangeOf(key);
    }

    private CollectionQuery<T, TKey> Over(QueryRange range) => new(Whole with { Range = range });
}
