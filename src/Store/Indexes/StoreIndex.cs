using System.Runtime.CompilerServices;
using Keelson.Store.Collections.Queries;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

/// <summary>
/// An index of a collection, and the query for all items in it. Items with equal keys are in the order of their own
/// keys. See <see cref="StoreCollection{T}.AddIndex"/>.
/// </summary>
/// <typeparam name="T">The type of the values.</typeparam>
/// <typeparam name="TKey">The type of the index's keys.</typeparam>
public sealed class StoreIndex<T, TKey> : CollectionQuery<T, TKey>
{
    private readonly IndexReader<T> _reader;

    internal StoreIndex(IndexReader<T> reader)
        : base(new QueryPlan<T>(reader, IndexKeys.Known))
    {
        _reader = reader;
    }

    /// <summary>The name by which it was added.</summary>
    public string Name => _reader.Index.Definition.Name;

    /// <summary>Reads the one item that has a key; null if there is none.</summary>
    /// <param name="key">A key of the index.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="InvalidOperationException">
    /// There are several. In a unique index one of them was written without it.
    /// </exception>
    public async ValueTask<CollectionItem<T>?> FindAsync(TKey key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return OnlyOf(key, await new QueryCursor<T>(PlanOf(key), place: null).ReadAsync(size: 2, cancellationToken));
    }

    /// <summary>
    /// Brings the items that exist into the index, which the first query would do otherwise. Writes go on meanwhile.
    /// After a cancellation or a crash, the next call or query does what is left. Unlike a query, it then compares
    /// every item with the index, and builds a new one if the selector's results have changed.
    /// </summary>
    /// <param name="progress">Receives the number of items that this call has brought in so far.</param>
    /// <param name="cancellationToken">Ends the work; what was done stays.</param>
    /// <exception cref="UniqueIndexException">The index is unique, and items share a key. It names them.</exception>
    public async ValueTask BuildAsync(IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        DeclaredIndex index = _reader.Index;
        await _reader.Collection.RequireVersionAsync(cancellationToken);
        while (true)
        {
            IndexCheck built = await index.Monitor.SettleAsync(progress, cancellationToken);
            await index.Audit.RequirePlacedAsync(built, cancellationToken);
            await index.Audit.RequireDistinctAsync(built, isAsked: true, cancellationToken);
            if (await index.Comparison.FindDifferingAsync(built.State.Id, cancellationToken) is not { } name)
            {
                return;
            }

            if (!await index.Comparison.TryLeaveAsync(built.State.Id, name, cancellationToken))
            {
                throw index.Binding.Mismatch(name);
            }
        }
    }

    /// <summary>
    /// The keys of the items that cannot be read, or that make the selector throw. While there is one whose value is
    /// JSON, the index's queries fail. Other values are only left out.
    /// </summary>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    public async IAsyncEnumerable<Bytes> ListUnreadableAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        DeclaredIndex index = _reader.Index;
        await index.Monitor.SettleAsync(progress: null, cancellationToken);
        IndexState repaired = await index.Binding.OpenAsync(cancellationToken);
        await foreach (Suspect item in index.Repair.ListUnknownAsync(repaired, cancellationToken))
        {
            yield return item.Name;
        }
    }

    /// <summary>Two items are enough to show that there are several.</summary>
    internal QueryPlan<T> PlanOf(TKey key) => new(_reader, RangeOf(key)) { Taken = 2 };

    internal CollectionItem<T>? OnlyOf(TKey key, List<QueryHit<T>> found) => found switch
    {
        [] => null,
        [var only] => only.Item,
        _ => throw new InvalidOperationException(
            $"expected one item with the key {key} in {_reader.Index}, found \"{found[0].Item.Key}\" and "
            + $"\"{found[1].Item.Key}\": EqualTo lists them all"),
    };
}
