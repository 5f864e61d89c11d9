using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Collections.Queries;
using Keelson.Store.Collections.Writes;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

/// <summary>
/// Reads and changes the collections of one store as a whole. All reads show one revision, and the transaction's own
/// writes. The writes take effect together when the callback returns, if all that it has read is still the same.
/// </summary>
/// <example><code>
/// await store.TransactAsync(async tx =>
/// {
///     Account payer = (await tx.GetAsync(accounts, "ada"))!;
///     tx.Put(accounts, "ada", payer with { Balance = payer.Balance - 5 });
///     tx.Create(ledger, id, new Line("ada", -5));
/// });
/// </code></example>
public sealed class CollectionTransaction
{
    private readonly Lock _lock = new();
    private readonly IKeelsonStore _store;
    private readonly CancellationToken _cancellation;
    private readonly TransactionReads _reads;

    /// <summary>By the keys in the store.</summary>
    private readonly Dictionary<Bytes, UncommittedWrite> _writes = [];

    /// <summary>Of the objects that were read. Such an object takes its unknown members to a new key.</summary>
    private readonly Dictionary<object, ItemOrigin> _origins = new(ReferenceEqualityComparer.Instance);

    private bool _hasEnded;

    internal CollectionTransaction(IKeelsonStore store, CancellationToken cancellation) =>
        (_store, _cancellation, _reads) = (store, cancellation, new TransactionReads(store, cancellation));

    internal IEnumerable<Bytes> Written => _writes.Keys;

    internal IEnumerable<Bytes> Read => _reads.Keys;

    /// <summary>Those of the collections that it has used.</summary>
    internal HashSet<IndexSet> Indexes { get; } = [];

    /// <inheritdoc cref="Indexes"/>
    internal HashSet<Bytes> Prefixes { get; } = [];

    /// <inheritdoc cref="TransactionReads.IsStale"/>
    internal bool IsStale => _reads.IsStale;

    /// <summary>Reads a value; null, or the default of a value type, if the key does not exist.</summary>
    public async ValueTask<T?> GetAsync<T>(StoreCollection<T> collection, Bytes key)
    {
        CallerContext.Leave();
        return await FindAsync(collection, key) is { } found ? found.Value : default;
    }

    /// <summary>
    /// Reads an item; null if the key does not exist. One that this transaction has put has revision 0.
    /// </summary>
    public async ValueTask<CollectionItem<T>?> FindAsync<T>(StoreCollection<T> collection, Bytes key)
    {
        CallerContext.Leave();
        Bytes full = KeyOf(collection, key);
        await collection.RequireVersionAsync(_cancellation);
        UncommittedWrite? written = FindWrite(full);
        KeyValue? found = await (written is null ? _reads.GetAsync(full) : ReadAsync(written, collection.Format));
        return found is null ? null : NoteOrigin(collection.ItemOf(found), found, written, collection.Format);
    }

    /// <summary>Reads the one item that has a key in an index; null if there is none.</summary>
    /// <exception cref="InvalidOperationException">There are several.</exception>
    public async ValueTask<CollectionItem<T>?> FindAsync<T, TKey>(StoreIndex<T, TKey> index, TKey key)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(index);
        return index.OnlyOf(key, await ListAsync(index.PlanOf(key)));
    }

    /// <summary>Reads all items of a query. An item that enters or leaves it before the commit is a conflict.</summary>
    public async ValueTask<IReadOnlyList<CollectionItem<T>>> ListAsync<T, TKey>(CollectionQuery<T, TKey> query)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(query);
        return (await ListAsync(query.Plan)).ConvertAll(static hit => hit.Item);
    }

    /// <summary>Counts the items of a query. For conflicts and limits, that is like reading them.</summary>
    public async ValueTask<long> CountAsync<T, TKey>(CollectionQuery<T, TKey> query)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(query);
        QueryPlan<T> plan = query.Plan;
        return plan.Filter is null && WrittenIn(plan.Source.Collection).Count == 0
            ? plan.Clamp(await _reads.CountAsync(plan.Source, plan.Range))
            : (await ListAsync(query)).Count;
    }

    /// <summary>Sets a value at the commit.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">It is serialized now, so later changes to it do not count.</param>
    /// <param name="lease">The default for an item without a lease.</param>
    public void Put<T>(StoreCollection<T> collection, Bytes key, T value, LeaseId lease = default) =>
        Add(collection, key, value, lease, mustBeNew: false);

    /// <summary>
    /// Like <see cref="Put"/>, for a key that must not exist. Otherwise the whole transaction fails with an
    /// <see cref="ItemExistsException"/>.
    /// </summary>
    /// <param name="collection">The collection.</param>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">It is serialized now, so later changes to it do not count.</param>
    /// <param name="lease">The default for an item without a lease.</param>
    public void Create<T>(StoreCollection<T> collection, Bytes key, T value, LeaseId lease = default) =>
        Add(collection, key, value, lease, mustBeNew: true);

    /// <summary>Deletes a key at the commit, if it exists.</summary>
    public void Delete<T>(StoreCollection<T> collection, Bytes key)
    {
        ItemWrite write = Require(collection).WriteOf(collection.KeyOf(key), collection.Deleting);
        var deletion = new UncommittedWrite(write, collection.Format, Item: null, Body: default, ItemOrigin.None);
        Add(deletion, mustBeNew: false);
    }

    /// <returns>False after a conflict.</returns>
    internal async ValueTask<bool> TryCommitAsync()
    {
        End();
        try
        {
            if (_writes.Count > 0 && !IsStale)
            {
                UncommittedWrite[] pending = [.. _writes.Values];
                ItemWrite[] writes = Array.ConvertAll(pending, static each => each.Write);
                GuardedWrite reads = await _reads.FinishAsync();
                await new ItemWriter(_store, writes, reads, found => UncommittedWrite.DecideAll(pending, found))
                    .WriteAsync(_cancellation);
            }

            return !IsStale;
        }
        catch (Exception exception) when (StaleReadException.IsLike(exception))
        {
            return false;
        }
    }

    internal void End()
    {
        lock (_lock)
        {
            _hasEnded = true;
        }
    }

    private Bytes KeyOf<T>(StoreCollection<T> collection, Bytes key) => Require(collection).KeyOf(key);

    private StoreCollection<T> Require<T>(StoreCollection<T> collection)
    {
        ArgumentNullException.ThrowIfNull(collection);
        if (collection.Store != _store)
        {
            throw new ArgumentException(
                $"expected a collection of the transaction's store, found {collection.Prefix} of another",
                nameof(collection));
        }

        lock (_lock)
        {
            if (_hasEnded)
            {
                throw Ended();
            }

            Prefixes.Add(collection.Prefix);
            if (collection.Indexes is { } set)
            {
                Indexes.Add(set);
            }
        }

        return collection;
    }

    private static InvalidOperationException Ended() =>
        new("the transaction has ended: use it only inside its callback, and await all that uses it there");

    private async ValueTask<List<QueryHit<T>>> ListAsync<T>(QueryPlan<T> plan)
    {
        ItemFormat? format = plan.Source.Collection.Format;
        Dictionary<Bytes, UncommittedWrite> written = WrittenIn(plan.Source.Collection);
        var items = new Dictionary<Bytes, KeyValue?>(written.Count);
        foreach ((Bytes key, UncommittedWrite write) in written)
        {
            items[key] = await ReadAsync(write, format);
        }

        List<QueryHit<T>> hits = await _reads.ListAsync(plan, items);
        hits.ForEach(hit => NoteOrigin(hit.Item, hit.Row.Item, written.GetValueOrDefault(hit.Row.Item.Key), format));
        return hits;
    }

    /// <summary>Only a reader of another type can know members that the writer has left out.</summary>
    private async ValueTask<KeyValue?> ReadAsync(UncommittedWrite write, ItemFormat? reader) =>
        write.Format == reader || write.Origin.Key.IsEmpty
            ? write.Item
            : write.Complete(await _reads.GetAsync(write.Origin.Key));

    /// <param name="written">Null if the item was read from the store.</param>
    private CollectionItem<T> NoteOrigin<T>(
        CollectionItem<T> item, KeyValue found, UncommittedWrite? written, ItemFormat? format)
    {
        if (!typeof(T).IsValueType && item.Value is { } value && format is { } source)
        {
            lock (_lock)
            {
                _origins[value] = written?.OriginFor(source) ?? new ItemOrigin(found.Key, _ => source.Open(found));
            }
        }

        return item;
    }

    /// <summary>The object's own origin, or else that of the item that it replaces.</summary>
    private ItemOrigin FindOrigin(object? value, Bytes key, ItemFormat format)
    {
        lock (_lock)
        {
            return value is not null && _origins.TryGetValue(value, out ItemOrigin own)
                ? own
                : _writes.GetValueOrDefault(key)?.OriginFor(format) ?? new ItemOrigin(key, format.Open);
        }
    }

    private UncommittedWrite? FindWrite(Bytes key)
    {
        lock (_lock)
        {
            return _writes.GetValueOrDefault(key);
        }
    }

    private Dictionary<Bytes, UncommittedWrite> WrittenIn<T>(StoreCollection<T> collection)
    {
        Bytes prefix = Require(collection).Prefix;
        lock (_lock)
        {
            return _writes.Where(each => each.Key.Span.StartsWith(prefix.Span)).ToDictionary();
        }
    }

    private void Add<T>(StoreCollection<T> collection, Bytes key, T value, LeaseId lease, bool mustBeNew)
    {
        (Bytes full, Bytes body) = (KeyOf(collection, key), collection.Serialize(value));
        var item = new KeyValue { Key = full, Value = collection.Replace(before: null, body) };
        ItemStep? Decide(KeyValue? before)
        {
            // An item that is too new to be deleted is too new to be replaced.
            collection.Deleting(before);
            return new ItemStep(item.Value, lease);
        }

        ItemFormat? format = collection.Format;
        ItemOrigin origin = format is null ? ItemOrigin.None : FindOrigin(value, full, format.Value);
        Add(new UncommittedWrite(collection.WriteOf(full, Decide), format, item, body, origin), mustBeNew);
    }

    private void Add(UncommittedWrite pending, bool mustBeNew)
    {
        ItemWrite write = pending.Write;
        lock (_lock)
        {
            if (_hasEnded)
            {
                throw Ended();
            }

            if (_writes.TryGetValue(write.Key, out UncommittedWrite? earlier))
            {
                // The item that this transaction has deleted may be created again.
                mustBeNew = mustBeNew && earlier.Item is not null
                    ? throw new ItemExistsException(write.Key)
                    : earlier.Write.IsCreation;
            }

            _writes[write.Key] = !mustBeNew ? pending : pending with
            {
                Write = write with
                {
                    IsCreation = true,
                    Decide = before => before is null ? write.Decide(null) : throw new ItemExistsException(before.Key),
                },
            };
        }
    }
}
