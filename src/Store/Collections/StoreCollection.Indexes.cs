using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

// Indexes: their declaration and their removal.
public sealed partial class StoreCollection<T>
{
    private readonly Lock _adding = new();

    /// <summary>Null while the collection has no index, so that it makes only plain calls.</summary>
    private volatile IndexWriter<T>? _indexed;

    /// <summary>
    /// Declares an index, which this object's writes keep from now on, in the same transaction as the value. Items that
    /// exist, or that are written in any other way, get into it before a query is answered.
    /// </summary>
    /// <example><code>
    /// var byCustomer = orders.AddIndex("customer", order => (order.Customer, order.Placed));
    /// </code></example>
    /// <typeparam name="TKey">
    /// A string, number, enum, time or Guid, or a tuple of them. Strings are in the order of their code points.
    /// </typeparam>
    /// <param name="name">
    /// Letters, digits, dots, dashes and underscores. A name stands for one selector: a changed one needs a new name.
    /// </param>
    /// <param name="selector">
    /// Returns a value's key, and depends on nothing else. Null leaves the item out; in a tuple, null sorts first.
    /// </param>
    /// <param name="isUnique">Whether a write fails that would give an item the key of another.</param>
    /// <exception cref="NotSupportedException">The type is none of those.</exception>
    /// <exception cref="ArgumentException">The name is invalid, or this object has it already.</exception>
    public StoreIndex<T, TKey> AddIndex<TKey>(string name, Func<T, TKey> selector, bool isUnique = false)
    {
        ArgumentNullException.ThrowIfNull(selector);
        return Add<TKey>(name, value => selector(value) is { } key ? [IndexKeys.Encode(key)] : [], isUnique);
    }

    /// <summary>
    /// Like <see cref="AddIndex"/>, for values that have several keys, such as tags. A query returns and counts an item
    /// once for each of its keys that it covers.
    /// </summary>
    /// <param name="name">Letters, digits, dots, dashes and underscores.</param>
    /// <param name="selector">Returns up to 500 keys. Nulls and repetitions are left out.</param>
    /// <param name="isUnique">Whether a write fails that would give an item a key of another.</param>
    public StoreIndex<T, TKey> AddMultiIndex<TKey>(
        string name, Func<T, IEnumerable<TKey>?> selector, bool isUnique = false)
    {
        ArgumentNullException.ThrowIfNull(selector);
        Bytes[] KeysOf(T value) => [.. (selector(value) ?? []).OfType<object>().Select(IndexKeys.Encode).Distinct()];
        return Add<TKey>(name, KeysOf, isUnique);
    }

    /// <summary>
    /// Deletes an index from the store; the items stay. A program that declares it still, this one too, builds it anew.
    /// </summary>
    /// <param name="name">The name by which it was added.</param>
    /// <param name="cancellationToken">Cancels the wait; the deletion may still take place.</param>
    /// <returns>Whether the store had it.</returns>
    public async ValueTask<bool> DropIndexAsync(string name, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        var keys = KeyRange.Prefix(new IndexLayout(Prefix, name).Root);
        return (await Store.DeleteAsync(keys, cancellationToken)).Deleted > 0;
    }

    private StoreIndex<T, TKey> Add<TKey>(string name, Func<T, Bytes[]> select, bool isUnique)
    {
        var index = new DeclaredIndex<T>(this, name, typeof(TKey), select) { IsUnique = isUnique };
        lock (_adding)
        {
            DeclaredIndex<T>[] others = _indexed?.Indexes ?? [];
            if (Array.Exists(others, other => other.Layout.Name == name))
            {
                throw new ArgumentException($"{index.Layout} was added already: keep what that returned", nameof(name));
            }

            _indexed = new IndexWriter<T>(this, [.. others, index]);
        }

        return new StoreIndex<T, TKey>(new IndexReader<T>(index));
    }
}
