using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Collections.Queries;
using Keelson.Store.Collections.Writes;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;
using Keelson.Store.Locks;

namespace Keelson.Store;

/// <summary>
/// The keys below a prefix, with values of one type. Keys are given and returned without the prefix. Any number of
/// collections may be made for the same keys. Those of one store share their indexes and versions.
/// </summary>
/// <example><code>
/// StoreCollection&lt;Ship&gt; ships = store.GetCollection("ships/", FleetJson.Default.Ship);
/// await ships.PutAsync("beagle", new Ship("at anchor"));
/// await ships.ChangeAsync("beagle", ship => ship! with { State = "under way" });
/// </code></example>
public sealed partial class StoreCollection<T>
{
    private readonly IValueSerializer<T> _serializer;
    private readonly StoreDeclarations _declarations;

    /// <summary>Null for a serializer of the program's own.</summary>
    private readonly JsonValueSerializer<T>? _json;

    private PrefixDeclarations? _own;

    internal StoreCollection(IKeelsonStore store, Bytes prefix, IValueSerializer<T> serializer)
    {
        Store = store;
        Prefix = prefix;
        _serializer = serializer;
        _json = serializer as JsonValueSerializer<T>;
        _declarations = StoreDeclarations.Of(store);
        _declarations.Claim(prefix);
        _gate = _json is null ? null : new VersionGate(_declarations, prefix, _json.TypeInfo);
    }

    /// <summary>The range of the collection's full keys, for a watch or a deletion.</summary>
    public KeyRange Keys => KeyRange.Prefix(Prefix);

    /// <summary>
    /// All items in the order of their keys, for ranges, pages and counts. A count includes the keys of locks.
    /// </summary>
    public CollectionQuery<T, Bytes> ByKey =>
        new(new QueryPlan<T>(new CollectionReader<T>(this), QueryRange.OfPrefix(Prefix)));

    internal IKeelsonStore Store { get; }

    internal Bytes Prefix { get; }

    /// <summary>Null until any collection of the prefix declares something.</summary>
    private PrefixDeclarations? Declarations => _own ??= _declarations.Find(Prefix);

    /// <summary>Whether a write needs to know nothing of the item that it replaces.</summary>
    private bool WritesBlindly => _json is null && Indexes is null;

    /// <summary>The full key with the prefix, for conditions and operations of a transaction.</summary>
    /// <param name="key">At least one byte.</param>
    /// <exception cref="StoreException">EmptyKey.</exception>
    public Bytes KeyOf(Bytes key) =>
        key.IsEmpty ? throw new StoreException(StoreError.EmptyKey) : (byte[])[.. Prefix.Span, .. key.Span];

    /// <summary>The inverse of <see cref="KeyOf"/>, for keys that were read or watched through the store.</summary>
    /// <exception cref="ArgumentException">The key is not in this collection.</exception>
    public Bytes NameOf(KeyValue found) => found.Key.Span.StartsWith(Prefix.Span)
        ? new Bytes(found.Key.Memory[Prefix.Length..])
        : throw new ArgumentException($"expected a key below {Prefix}, found {found.Key}", nameof(found));

    /// <summary>The serialized value, for operations of a transaction; <see cref="Read"/> is the inverse.</summary>
    public Bytes ValueOf(T value)
    {
        _gate?.Require();
        return Replace(before: null, Serialize(value));
    }

    /// <summary>
    /// Reads a value linearizably; null, or the default of a value type, if the key does not exist.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async ValueTask<T?> GetAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        await RequireVersionAsync(cancellationToken);
        return await Store.GetAsync(KeyOf(key), cancellationToken) is { } found ? Decode(found) : default;
    }

    /// <summary>Reads an item linearizably; null if the key does not exist, whatever the type of the values.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async ValueTask<CollectionItem<T>?> FindAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        await RequireVersionAsync(cancellationToken);
        KeyValue? found = await LatestReads.GetAsync(Store, KeyOf(key), new StoreCaller(cancellationToken));
        return found is null ? null : ItemOf(found);
    }

    /// <summary>Reads a value locally; null, or the default of a value type, if the key does not exist.</summary>
    public T? Get(Bytes key) => TryGetValue(key, out T? value) ? value : default;

    /// <summary>Reads a value locally.</summary>
    /// <returns>Whether the key exists.</returns>
    public bool TryGetValue(Bytes key, [MaybeNullWhen(false)] out T value)
    {
        KeyValue? found = Store.Get(KeyOf(key));
        value = found is null ? default : Read(found);
        return found is not null;
    }

    /// <summary>The value of a key of this collection that was read or watched through the store.</summary>
    /// <exception cref="JsonException">The value is not JSON of this type; the message names the key.</exception>
    /// <exception cref="ItemVersionException">A newer version of the program has written it.</exception>
    public T Read(KeyValue found)
    {
        _gate?.Require();
        return Decode(found);
    }

    /// <summary>Sets a value. Members of the stored one that its type does not know are kept.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">The value.</param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="UniqueIndexException">Another item has its key in a unique index.</exception>
    public ValueTask<PutResult> PutAsync(
        Bytes key, T value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        WritesBlindly
            ? BeginDirectWrite().PutAsync(KeyOf(key), ValueOf(value), options, cancellationToken)
            : PutAnyAsync(key, value, options, cancellationToken);

    /// <summary>Sets a value only if the key does not exist.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">The value.</param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="UniqueIndexException">Another item has its key in a unique index.</exception>
    public ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, T value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        PutWhenAsync(key, value, default(Revision), options, cancellationToken);

    /// <summary>Sets a value only if nobody has changed the item since it was read.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">The value.</param>
    /// <param name="expectedRevision">The <see cref="CollectionItem{T}.ModRevision"/> that was read.</param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="UniqueIndexException">Another item has its key in a unique index.</exception>
    public ValueTask<ConditionalPutResult> UpdateAsync(
        Bytes key,
        T value,
        Revision expectedRevision,
        PutOptions? options = null,
        CancellationToken cancellationToken = default) =>
        PutWhenAsync(key, value, expectedRevision, options, cancellationToken);

    /// <summary>
    /// Reads a value, and creates it if the key does not exist. All callers get the one that was stored.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="factory">
    /// Creates the value. Concurrent callers may each run their factory; one result is stored.
    /// </param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the factory and the wait; the key may still be created.</param>
    public async ValueTask<T> GetOrCreateAsync(
        Bytes key,
        Func<CancellationToken, ValueTask<T>> factory,
        PutOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (await FindAsync(key, cancellationToken) is { } found)
        {
            return found.Value;
        }

        T value = await factory(cancellationToken);
        ConditionalPutResult result = await CreateAsync(key, value, options, cancellationToken);
        return Decode(result.Succeeded ? new KeyValue { Key = KeyOf(key), Value = ValueOf(value) } : result.Existing!);
    }

    /// <summary>
    /// Changes a value, or creates it. If somebody else changes it in between, the new one is passed to
    /// <paramref name="change"/> again, so that no change is lost.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="change">
    /// Gets the value; null, or the default of a value type, if the key does not exist. Returns the new value, or null
    /// to delete the item. It may run several times.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the change may still take place.</param>
    /// <returns>The new value.</returns>
    public async ValueTask<T> ChangeAsync(
        Bytes key, Func<T?, T> change, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(change);
        T next = default!;
        ItemStep? Decide(KeyValue? before)
        {
            next = change(before is null ? default : Decode(before));
            // A put without a lease would detach the key from the one that it has.
            return next is null ? Deleting(before) : new(Replace(before, Serialize(next)), before?.Lease ?? default);
        }

        await ItemWriter.QueueAsync(BeginDirectWrite(), WriteOf(KeyOf(key), Decide), cancellationToken);
        return next;
    }

    /// <summary>Deletes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the wait; the deletion may still take place.</param>
    /// <returns>Whether the key existed.</returns>
    public async ValueTask<bool> DeleteAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        Bytes full = KeyOf(key);
        try
        {
            if (!WritesBlindly)
            {
                ItemWrite write = WriteOf(full, Deleting);
                return (await ItemWriter.QueueAsync(BeginDirectWrite(), write, cancellationToken)).IsWritten;
            }
        }
        catch (StoreException refusal) when (refusal.Error == StoreError.NoSpace)
        {
            // A full store takes no transaction, and deleting is the way out. The next query notices the write.
            Deleting(await Store.GetAsync(full, cancellationToken));
        }

        return (await BeginDirectWrite().DeleteAsync(KeyRange.Single(full), cancellationToken)).Deleted > 0;
    }

    /// <summary>Deletes an item only if nobody has changed it since it was read.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expectedRevision">The <see cref="CollectionItem{T}.ModRevision"/> that was read.</param>
    /// <param name="cancellationToken">Cancels the wait; the deletion may still take place.</param>
    /// <returns>Whether this call has deleted it.</returns>
    public async ValueTask<bool> DeleteAsync(
        Bytes key, Revision expectedRevision, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ItemWrite write =
            WriteOf(KeyOf(key), before => before?.ModRevision == expectedRevision ? Deleting(before) : null);
        return (await ItemWriter.QueueAsync(BeginDirectWrite(), write, cancellationToken)).IsWritten;
    }

    /// <summary>
    /// Puts many items with their indexes, much faster than one by one. They are written in many transactions, so a
    /// failure leaves some of them stored. Of several with one key, the last stays.
    /// </summary>
    /// <param name="items">They are read as they are needed, so they may be more than fit into memory.</param>
    /// <param name="keyOf">Returns an item's key.</param>
    /// <param name="progress">Receives the number of items that are stored so far.</param>
    /// <param name="cancellationToken">Ends the work; what was done stays.</param>
    /// <returns>The number of items.</returns>
    /// <exception cref="UniqueIndexException">Another item has the key of one in a unique index.</exception>
    public async Task<long> LoadAsync(
        IEnumerable<T> items,
        Func<T, Bytes> keyOf,
        IProgress<long>? progress = null,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(items);
        ArgumentNullException.ThrowIfNull(keyOf);
        IEnumerable<(Bytes, int, ItemWrite)> writes =
            from item in items
            let key = KeyOf(keyOf(item))
            let value = Serialize(item)
            select (key, value.Length, WriteOf(key, before => new ItemStep(Replace(before, value))));
        return await WriteAllAsync(writes.ToAsyncEnumerable(), progress, cancellationToken);
    }

    /// <summary>All keys and values in ascending order, at one revision.</summary>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="StoreException">Compacted: the revision was compacted before the end was reached.</exception>
    public async IAsyncEnumerable<KeyValuePair<Bytes, T>> EnumerateAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        await RequireVersionAsync(cancellationToken);
        await foreach (KeyValue found in Store.EnumerateAsync(KeyRange.Prefix(Prefix), cancellationToken))
        {
            if (!IsNoItem(found))
            {
                yield return new(NameOf(found), Decode(found));
            }
        }
    }

    /// <summary>
    /// Returns the whole collection, and then again after its changes, until it is cancelled. If the store has
    /// compacted changes that were not delivered, the collection is listed again, and the difference is returned.
    /// </summary>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="StoreException">Stopped: the store was closed or has failed. PermissionDenied.</exception>
    public IAsyncEnumerable<CollectionState<T>> WatchAsync(CancellationToken cancellationToken = default) =>
        ByKey.WatchAsync(cancellationToken);

    /// <summary>Reads the collection into memory, and keeps that copy current until it is disposed.</summary>
    /// <param name="cancellationToken">Cancels the wait for the first list.</param>
    public ValueTask<LiveView<T>> OpenViewAsync(CancellationToken cancellationToken = default) =>
        LiveView<T>.OpenAsync(WatchAsync, cancellationToken);

    /// <summary>Like <see cref="Read"/>, for callers that have awaited <see cref="RequireVersionAsync"/>.</summary>
    internal T Decode(KeyValue found)
    {
        try
        {
            return _serializer.Deserialize(_json is null ? found.Value : Versions.Read(found, _json.TypeInfo));
        }
        catch (JsonException cause)
        {
            throw new JsonException(
                $"{found.Key}: {cause.Message}", cause.Path, cause.LineNumber, cause.BytePositionInLine, cause);
        }
    }

    internal CollectionItem<T> ItemOf(KeyValue found) => new(NameOf(found), Decode(found), found.ModRevision);

    /// <summary>
    /// Whether a key is the library's own, or belongs to a lock whose name lies in this collection. Programs also name
    /// items after their leases, to register their instances, so the value decides.
    /// </summary>
    internal bool IsNoItem(KeyValue found) =>
        found.Key == PageSigner.Key || found.Key == _gate?.Stored.Key
        || (LockQueue.IsCandidate(found) && !IsItem(found));

    /// <summary>The value alone, for <see cref="Replace"/>.</summary>
    internal Bytes Serialize(T value) => _serializer.Serialize(value);

    /// <param name="key">With the prefix.</param>
    internal ItemWrite WriteOf(Bytes key, Func<KeyValue?, ItemStep?> decide) =>
        new(Prefix, key, Indexes, typeof(T), _gate, decide);

    /// <summary>Call it for each write that is not part of a transaction.</summary>
    private IKeelsonStore BeginDirectWrite()
    {
        if (TransactionCallback.IsRunning)
        {
            TransactionCallback.NoteWrite(Store, KeyRange.Prefix(Prefix));
        }

        return Store;
    }

    /// <summary>No transaction has so many conditions that they are nested: etcd logs the conflicts of those.</summary>
    private Task<long> WriteAllAsync(
        IAsyncEnumerable<(Bytes, int, ItemWrite)> writes, IProgress<long>? progress, CancellationToken cancellation)
    {
        const int OfAllItems = 5;
        IKeelsonStore store = BeginDirectWrite();
        int ofEach = Indexes is { } set ? 2 + set.Declared.Count(static index => index.IsUnique) : 1;
        Task WriteAsync(List<ItemWrite> batch) => new ItemWriter(store, [.. batch]).WriteAsync(cancellation).AsTask();
        int together = store is KeyValueStore { IsReplicated: false }
            ? GuardedWrites.EmbeddedItemsMax
            : (GuardedWrite.FlatMax - OfAllItems) / ofEach;
        return new WriteBatches<ItemWrite>(together, WriteAsync, progress).RunAsync(writes, cancellation);
    }

    private async ValueTask<PutResult> PutAnyAsync(
        Bytes key, T value, PutOptions? options, CancellationToken cancellation)
    {
        await CallerThread.LeaveAsync();
        ConditionalPutResult result = await PutWhenAsync(key, value, expected: null, options, cancellation);
        return new PutResult(result.Revision, result.Existing);
    }

    /// <param name="expected">The item's last change; 0 if it must not exist, and null for any.</param>
    private async ValueTask<ConditionalPutResult> PutWhenAsync(
        Bytes key, T value, Revision? expected, PutOptions? options, CancellationToken cancellation)
    {
        await CallerThread.LeaveAsync();
        (Bytes full, Bytes serialized) = (KeyOf(key), Serialize(value));
        ItemStep? Decide(KeyValue? before) => expected is null || expected == (before?.ModRevision ?? default)
            ? new ItemStep(Replace(before, serialized), options?.Lease ?? default)
            : null;
        ItemWrite write = WriteOf(full, Decide) with { IsCreation = expected is { Value: 0 } };
        (bool isWritten, Revision revision, KeyValue? found) =
            await ItemWriter.QueueAsync(BeginDirectWrite(), write, cancellation);
        return new ConditionalPutResult(
            isWritten, revision, !isWritten || options?.ReturnPrevious == true ? found : null);
    }

    private bool IsItem(KeyValue found)
    {
        try
        {
            Decode(found);
            return !found.Value.IsEmpty || !NameOf(found).Span.Contains((byte)'/');
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return exception is ItemVersionException;
        }
    }
}
