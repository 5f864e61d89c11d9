using System.Runtime.CompilerServices;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

// Indexes: their declaration and their removal.
public sealed partial class StoreCollection<T>
{
    private readonly Lock _adding = new();

    /// <summary>The names of the indexes that were added through this object.</summary>
    private string[] _added = [];

    /// <summary>Null while the program declares no index for the prefix.</summary>
    internal IndexSet? Indexes => Declarations?.Indexes is { Declared.Length: > 0 } set ? set : null;

    /// <summary>
    /// Declares an index for this store and prefix. From now on, the writes of all such collections in this program
    /// keep it, in the same transaction as the value. Items that exist, or that are written in any other way, get into
    /// it before a query is answered.
    /// </summary>
    /// <example><code>
    /// var byCustomer = orders.AddIndex("customer", order => (order.Customer, order.Placed));
    /// </code></example>
    /// <typeparam name="TKey">
    /// A string, number, enum, time or Guid, or a tuple of them. They compare as in C#, and strings ordinally.
    /// </typeparam>
    /// <param name="name">Letters, digits, dots, dashes and underscores.</param>
    /// <param name="selector">
    /// Returns a value's key, and depends on nothing else. Null leaves the item out; in a tuple, null sorts first.
    /// </param>
    /// <param name="isUnique">Whether a write fails that would give an item the key of another.</param>
    /// <param name="source">
    /// The compiler fills it in. If it changes, or the types do, a new index is built beside the old one.
    /// </param>
    /// <exception cref="NotSupportedException">The type is none of those.</exception>
    /// <exception cref="ArgumentException">The name is invalid, or this object has it already.</exception>
    public StoreIndex<T, TKey> AddIndex<TKey>(
        string name,
        Func<T, TKey> selector,
        bool isUnique = false,
        [CallerArgumentExpression(nameof(selector))] string source = "")
    {
        ArgumentNullException.ThrowIfNull(selector);
        Bytes[] KeysOf(T value) => selector(value) is { } key ? [IndexKeys.Encode(key)] : [];
        return Add<TKey>(name, source, selector, KeysOf, isUnique);
    }

    /// <summary>
    /// Like <see cref="AddIndex"/>, for values that have several keys, such as tags. A query returns and counts an item
    /// once for each of its keys that it covers.
    /// </summary>
    /// <param name="name">Letters, digits, dots, dashes and underscores.</param>
    /// <param name="selector">Returns up to 500 keys. Nulls and repetitions are left out.</param>
    /// <param name="isUnique">Whether a write fails that would give an item a key of another.</param>
    /// <param name="source">The compiler fills it in.</param>
    public StoreIndex<T, TKey> AddMultiIndex<TKey>(
        string name,
        Func<T, IEnumerable<TKey>?> selector,
        bool isUnique = false,
        [CallerArgumentExpression(nameof(selector))] string source = "")
    {
        ArgumentNullException.ThrowIfNull(selector);
        Bytes[] KeysOf(T value) => [.. (selector(value) ?? []).OfType<object>().Select(IndexKeys.Encode).Distinct()];
        return Add<TKey>(name, source, selector, KeysOf, isUnique);
    }

    /// <summary>
    /// The indexes that the store has for this collection, also those of other programs and versions.
    /// </summary>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async ValueTask<IReadOnlyList<StoredIndex>> ListIndexesAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return await OpenInventory().ListAsync(cancellationToken);
    }

    /// <summary>
    /// Deletes all indexes of a name from the store; the items stay. A program that declares one still, this one too,
    /// builds it anew.
    /// </summary>
    /// <param name="name">The name by which they were added.</param>
    /// <param name="cancellationToken">Cancels the wait; the deletion may still take place.</param>
    /// <returns>Whether the store had one.</returns>
    public async ValueTask<bool> DropIndexAsync(string name, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        new IndexLayout(Prefix).RequireRoomFor(name);
        IndexInventory inventory = OpenInventory();
        bool hadOld = await inventory.DropFormat1Async(name, cancellationToken);
        return await inventory.DropAsync((_, other) => other == name, cancellationToken) || hadOld;
    }

    /// <summary>Deletes one index of those that <see cref="ListIndexesAsync"/> has returned.</summary>
    /// <param name="index">The index.</param>
    /// <param name="cancellationToken">Cancels the wait; the deletion may still take place.</param>
    /// <returns>Whether the store still had it.</returns>
    public async ValueTask<bool> DropIndexAsync(StoredIndex index, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(index);
        return await (index.Id is null
            ? OpenInventory().DropFormat1Async(index.Name, cancellationToken)
            : OpenInventory().DropAsync((id, name) => id == index.Id && name == index.Name, cancellationToken));
    }

    private IndexInventory OpenInventory() => new(Indexes ?? new IndexSet(Store, new IndexLayout(Prefix)));

    private StoreIndex<T, TKey> Add<TKey>(
        string name, string source, Delegate selector, Func<T, Bytes[]> select, bool isUnique)
    {
        IndexSet set = _declarations.Open(Prefix).Indexes;
        set.Layout.RequireRoomFor(name);
        source = SelectorSource.Normalize(source ?? "");
        IEnumerable<string> members = _json is null ? [] : SelectorTypes.Describe(_json.TypeInfo, source);
        string text = string.Join("; ", members.Prepend($"{IndexKeys.Describe(typeof(TKey))} by {source}"));
        lock (_adding)
        {
            _added = _added.Contains(name)
                ? throw new ArgumentException(
                    $"{set.Layout.Describe(name)} was added already: keep what that returned", nameof(name))
                : [.. _added, name];
        }

        DeclaredIndex index = set.Declare(
            new IndexDefinition(name, Versions.Latest, text),
            typeof(T),
            selector,
            stored => IsNoItem(stored.Item) ? [] : select(stored.Read(this)));
        if (isUnique)
        {
            index.MakeUnique();
        }

        return new StoreIndex<T, TKey>(new IndexReader<T>(this, index, select));
    }
}
