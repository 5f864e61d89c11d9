using System.Runtime.CompilerServices;
using Keelson.Store.Indexes;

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
        : base(reader, reader.All)
    {
        _reader = reader;
    }

    /// <summary>The name by which it was added.</summary>
    public string Name => _reader.Index.Layout.Name;

    /// <summary>Reads the one item that has a key; null if there is none.</summary>
    /// <param name="key">A key of the index.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="InvalidOperationException">
    /// There are several. In a unique index they are older than it, or were written without it.
    /// </exception>
    public async ValueTask<CollectionItem<T>?> FindAsync(TKey key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return (await ReadEqualAsync(key, size: 2, cancellationToken)).Items switch
        {
            [] => null,
            [var only] => only,
            var both => throw new InvalidOperationException(
                $"expected one item with the key {key} in {_reader.Index.Layout}, found \"{both[0].Key}\" and "
                + $"\"{both[1].Key}\": EqualTo lists them all"),
        };
    }

    /// <summary>
    /// Brings the items that exist into the index, which the first query would do otherwise. Writes go on meanwhile.
    /// After a cancellation or a crash, the next call or query does what is left.
    /// </summary>
    /// <param name="progress">Receives the number of items that this call has brought in so far.</param>
    /// <param name="cancellationToken">Ends the work; what was done stays.</param>
    /// <exception cref="InvalidOperationException">The store has another index of this name.</exception>
    public async ValueTask BuildAsync(IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        await _reader.Index.Monitor.SettleAsync(progress, cancellationToken);
    }

    /// <summary>
    /// The keys of the items that no query returns, because they were written without the index, and their values are
    /// not of the collection's type or made the selector throw.
    /// </summary>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    public async IAsyncEnumerable<Bytes> ListUnreadableAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        await BuildAsync(progress: null, cancellationToken);
        await foreach (Bytes name in _reader.Index.Monitor.Repair.ListUnreadableAsync(null, cancellationToken))
        {
            yield return name;
        }
    }
}
