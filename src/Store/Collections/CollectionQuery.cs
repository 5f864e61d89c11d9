using System.Runtime.CompilerServices;
using Keelson.Store.Collections;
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
    private const int FirstPageSize = 16;

    private readonly IQuerySource<T> _source;
    private readonly QueryRange _range;

    internal CollectionQuery(IQuerySource<T> source, QueryRange range)
    {
        _source = source;
        _range = range;
    }

    /// <summary>The items with this key.</summary>
    public CollectionQuery<T, TKey> EqualTo(TKey key) => Over(_range.Within(RangeOf(key)));

    /// <summary>The items with this key or a greater one.</summary>
    public CollectionQuery<T, TKey> From(TKey key) => Over(_range.From(RangeOf(key).Start));

    /// <summary>The items with a greater key.</summary>
    public CollectionQuery<T, TKey> After(TKey key) => Over(_range.From(RangeOf(key).End));

    /// <summary>The items with a smaller key.</summary>
    public CollectionQuery<T, TKey> Before(TKey key) => Over(_range.Before(RangeOf(key).Start));

    /// <summary>The items with this key or a smaller one.</summary>
    public CollectionQuery<T, TKey> Through(TKey key) => Over(_range.Before(RangeOf(key).End));

    /// <summary>
    /// The items whose key begins with this text. In a tuple the last part is that text, and the others must be equal.
    /// </summary>
    /// <exception cref="ArgumentException">The key does not end with a text.</exception>
    public CollectionQuery<T, TKey> StartingWith(TKey prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return Over(_range.Within(_source.RangeOfPrefix(prefix)));
    }

    /// <summary>The same items, beginning with the greatest key.</summary>
    public CollectionQuery<T, TKey> Descending() => Over(_range with { IsDescending = true });

    /// <summary>Reads one page. All pages show the revision of the first.</summary>
    /// <param name="size">The most items that the page may have.</param>
    /// <param name="continuationToken">
    /// That of the page before; null for the first. It may come from a client: it never leads outside the query.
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
        Bytes prefix = _source.Prefix;
        QueryPlace? place = continuationToken is null ? null : QueryPlace.Parse(continuationToken, _range, prefix);
        QueryPage<T> page = await ReadAsync(size, place, cancellationToken);
        return new CollectionPage<T>(page.Revision, page.Items, page.Next?.ToToken(_range, prefix));
    }

    /// <summary>Reads all items, however many there are, with little memory.</summary>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="StoreException">Compacted: the revision was compacted before the end was reached.</exception>
    public async IAsyncEnumerable<CollectionItem<T>> EnumerateAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var page = new QueryPage<T>(default, [], null, FirstPageSize);
        do
        {
            // After a yield this runs in the caller's synchronization context again.
            CallerContext.Leave();
            page = await ReadFittingAsync(page.NextSize, page.Next, cancellationToken);
            foreach (CollectionItem<T> item in page.Items)
            {
                yield return item;
            }
        }
        while (page.Next is not null);
    }

    /// <summary>Counts the items without reading them. That takes Keelson O(log n), and etcd a walk.</summary>
    /// <param name="cancellationToken">Cancels the read.</param>
    public ValueTask<long> CountAsync(CancellationToken cancellationToken = default) =>
        _source.CountAsync(_range, cancellationToken);

    /// <summary>
    /// Returns the query's items, and then again after each change among them, until it is cancelled. A state's items
    /// enumerate in the order of the query.
    /// </summary>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="StoreException">Stopped: the store was closed or has failed. PermissionDenied.</exception>
    public IAsyncEnumerable<CollectionState<T>> WatchAsync(CancellationToken cancellationToken = default) =>
        _source.FollowAsync(_range, cancellationToken);

    /// <summary>Reads the query's items into memory, and keeps that copy current until it is disposed.</summary>
    /// <param name="cancellationToken">Cancels the wait for the first list.</param>
    public ValueTask<LiveView<T>> OpenViewAsync(CancellationToken cancellationToken = default) =>
        LiveView<T>.OpenAsync(WatchAsync, cancellationToken);

    /// <summary>The items whose key is a tuple that begins with these parts.</summary>
    internal CollectionQuery<T, TKey> WithParts(object? parts) =>
        Over(_range.Within(QueryRange.OfPrefix(IndexLayout.Concat(_source.Prefix, IndexKeys.EncodeParts(parts)))));

    private protected ValueTask<QueryPage<T>> ReadEqualAsync(TKey key, int size, CancellationToken cancellation) =>
        _source.ReadAsync(RangeOf(key), size, place: null, cancellation);

    private CollectionQuery<T, TKey> Over(QueryRange range) => new(_source, range);

    private QueryRange RangeOf(TKey key)
    {
        // An item whose key is null is in no index, so an empty result would mislead.
        ArgumentNullException.ThrowIfNull(key);
        return _source.RangeOf(key);
    }

    private ValueTask<QueryPage<T>> ReadAsync(int size, QueryPlace? place, CancellationToken cancellation) =>
        _source.ReadAsync(place is null ? _range : _range.Behind(place.Last), size, place, cancellation);

    /// <summary>Large values may follow small ones.</summary>
    private async ValueTask<QueryPage<T>> ReadFittingAsync(int size, QueryPlace? place, CancellationToken cancellation)
    {
        try
        {
            return await ReadAsync(size, place, cancellation);
        }
        catch (StoreException exception) when (exception.Error == StoreError.AnswerTooLarge && size > 1)
        {
            return await ReadFittingAsync(size / 2, place, cancellation);
        }
    }
}
