using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

/// <summary>Helpers built on the operations of a store. They work with every <see cref="IKeelsonStore"/>.</summary>
public static partial class KeelsonStoreExtensions
{
    /// <summary>
    /// Reads keys in their order, however many there are: all at one revision, and with little memory, because they
    /// are read in pages. The read is linearizable.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="query">What to read, for example <c>KeyRange.Prefix("ships/")</c>.</param>
    /// <param name="cancellationToken">Ends the enumeration between two pages.</param>
    /// <exception cref="StoreException">
    /// Compacted: the revision was compacted before the end was reached. EmptyKey, FutureRevision.
    /// </exception>
    public static async IAsyncEnumerable<KeyValue> EnumerateAsync(
        this IKeelsonStore store,
        RangeQuery query,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        var pages = new RangePages(store, query);
        while (await pages.ReadAsync(cancellationToken) is { } page)
        {
            foreach (KeyValue found in page.KeyValues)
            {
                yield return found;
            }

            // After a yield this runs in the caller's synchronization context again: leave it before the next page.
            CallerContext.Leave();
        }
    }

    /// <summary><see cref="EnumerateAsync"/> for code that does not await. The read is local.</summary>
    /// <param name="store">The store.</param>
    /// <param name="query">What to read, for example <c>KeyRange.Prefix("ships/")</c>.</param>
    /// <exception cref="StoreException">
    /// Compacted: the revision was compacted before the end was reached. EmptyKey, FutureRevision.
    /// </exception>
    public static IEnumerable<KeyValue> Enumerate(this IKeelsonStore store, RangeQuery query)
    {
        var pages = new RangePages(store, query);
        while (pages.Read() is { } page)
        {
            foreach (KeyValue found in page.KeyValues)
            {
                yield return found;
            }
        }
    }

    /// <summary>
    /// Reads one page of keys, for a list in a user interface or a web API. All pages show the revision of the first.
    /// The first page is a local read.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="query">What to read; <see cref="RangeQuery.Limit"/> is the size of a page.</param>
    /// <param name="continuationToken">
    /// The <see cref="RangePage.ContinuationToken"/> of the page before; null or empty for the first. It is signed, so
    /// it may come from a client.
    /// </param>
    /// <exception cref="StoreException">
    /// Malformed: the token is not one of this query. Compacted: the revision of the first page can no longer be read;
    /// begin again.
    /// </exception>
    public static RangePage GetPage(this IKeelsonStore store, RangeQuery query, string? continuationToken = null)
    {
        RangeQuery rest = CallerThread.Wait(() => ContinueAsync(store, query, continuationToken, StoreCaller.Waiting));
        // The page before may have come from another member of a cluster, which was ahead of this one.
        bool isBehind = continuationToken is [_, ..] && store is not IServerStore && rest.Revision > store.Revision;
        RangeResult result = isBehind ? LatestReads.Range(store, rest) : store.Range(rest);
        return CallerThread.Wait(() => PageOfAsync(store, rest, result, StoreCaller.Waiting));
    }

    /// <summary>Like <see cref="GetPage"/>, with a first page that is linearizable.</summary>
    /// <param name="store">The store.</param>
    /// <param name="query">What to read; <see cref="RangeQuery.Limit"/> is the size of a page.</param>
    /// <param name="continuationToken">The token of the page before; null or empty for the first.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public static async ValueTask<RangePage> GetPageAsync(
        this IKeelsonStore store,
        RangeQuery query,
        string? continuationToken = null,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        var caller = new StoreCaller(cancellationToken);
        RangeQuery rest = await ContinueAsync(store, query, continuationToken, caller);
        return await PageOfAsync(store, rest, await store.RangeAsync(rest, cancellationToken), caller);
    }

    /// <summary><see cref="IKeelsonStore.WatchAsync"/> with the token's conventional parameter name.</summary>
    /// <param name="store">The store.</param>
    /// <param name="keys">The keys to watch.</param>
    /// <param name="from">The first revision to return; null for changes from now on.</param>
    /// <param name="options">What the changes include.</param>
    /// <param name="cancellationToken">Cancels the watch.</param>
    public static IAsyncEnumerable<WatchBatch> WatchAsync(
        this IKeelsonStore store,
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.WatchAsync(keys, from, options, cancellation: cancellationToken);

    private static async ValueTask<RangeQuery> ContinueAsync(
        IKeelsonStore store, RangeQuery query, string? text, StoreCaller caller)
    {
        ArgumentNullException.ThrowIfNull(query);
        if (string.IsNullOrEmpty(text))
        {
            return query;
        }

        (Bytes token, bool isSigned) = await PageSigner.Of(store).OpenAsync(text, items: null, caller);
        return PageToken.TryContinue(query, token.Span, isSigned, out RangeQuery rest)
            ? rest
            : throw QueryPlace.Refuse();
    }

    private static async ValueTask<RangePage> PageOfAsync(
        IKeelsonStore store, RangeQuery query, RangeResult result, StoreCaller caller)
    {
        RangePages.RequireOrder(query, result);
        Revision revision = query.Revision ?? result.Revision;
        Bytes? token = result.More ? PageToken.Create(query, revision, result.KeyValues[^1].Key) : default(Bytes?);
        string? next = token is null ? null : await PageSigner.Of(store).SignAsync(token.Value, items: null, caller);
        return new RangePage(revision, [.. result.KeyValues.Where(static found => found.Key != PageSigner.Key)], next);
    }
}
