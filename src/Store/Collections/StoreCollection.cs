using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;
using Keelson.Store.Locks;

namespace Keelson.Store;

/// <summary>
/// The keys below a prefix, with values of one type. Keys are given and returned without the prefix. Any number of
/// collections may be made for the same keys, also of other stores. One that has indexes should be made once, and kept.
/// </summary>
/// <example><code>
/// StoreCollection&lt;Ship&gt; ships = store.GetCollection("ships/", FleetJson.Default.Ship);
/// await ships.PutAsync("beagle", new Ship("at anchor"));
/// await ships.ChangeAsync("beagle", ship => ship! with { State = "under way" });
/// </code></example>
public sealed partial class StoreCollection<T>
{
    private readonly IValueSerializer<T> _serializer;

    internal StoreCollection(IKeelsonStore store, Bytes prefix, IValueSerializer<T> serializer)
    {
        Store = store;
        Prefix = prefix;
        _serializer = serializer;
    }

    /// <summary>The range of the collection's full keys, for a watch or a deletion.</summary>
    public KeyRange Keys => KeyRange.Prefix(Prefix);

    /// <summary>
    /// All items in the order of their keys, for ranges, pages and counts. A count includes the keys of locks.
    /// </summary>
    public CollectionQuery<T, Bytes> ByKey => new(new CollectionReader<T>(Store, this, Prefix), All);

    internal IKeelsonStore Store { get; }

    internal Bytes Prefix { get; }

    private QueryRange All => QueryRange.OfPrefix(Prefix);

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
    public Bytes ValueOf(T value) => _serializer.Serialize(value);

    /// <summary>
    /// Reads a value linearizably; null, or the default of a value type, if the key does not exist.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async ValueTask<T?> GetAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return await Store.GetAsync(KeyOf(key), cancellationToken) is { } found ? Read(found) : default;
    }

    /// <summary>Reads an item linearizably; null if the key does not exist, whatever the type of the values.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async ValueTask<CollectionItem<T>?> FindAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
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
    public T Read(KeyValue found)
    {
        try
        {
            return _serializer.Deserialize(found.Value);
        }
        catch (JsonException cause)
        {
            throw new JsonException(
                $"{found.Key}: {cause.Message}", cause.Path, cause.LineNumber, cause.BytePositionInLine, cause);
        }
    }

    /// <summary>Sets a value.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">The value.</param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="UniqueIndexException">Another item has its key in a unique index.</exception>
    public ValueTask<PutResult> PutAsync(
        Bytes key, T value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        _indexed?.PutAsync(key, value, options, cancellationToken)
        ?? Store.PutAsync(KeyOf(key), ValueOf(value), options, cancellationToken);

    /// <summary>Sets a value only if the key does not exist.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">The value.</param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="UniqueIndexException">Another item has its key in a unique index.</exception>
    public ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, T value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        _indexed?.PutWhenAsync(key, value, default(Revision), options, cancellationToken)
        ?? Store.CreateAsync(KeyOf(key), ValueOf(value), options, cancellationToken);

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
        _indexed?.PutWhenAsync(key, value, expectedRevision, options, cancellationToken)
        ?? Store.UpdateAsync(KeyOf(key), ValueOf(value), expectedRevision, options, cancellationToken);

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
        return Read(result.Succeeded ? new KeyValue { Key = KeyOf(key), Value = ValueOf(value) } : result.Existing!);
    }

    /// <summary>
    /// Changes a value, or creates it. If somebody else changes it in between, the new one is passed to
    /// <paramref name="change"/> again, so that no change is lost.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="change">
    /// Gets the value; null, or the default of a value type, if the key does not exist. It may run several times.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the change may still take place.</param>
    /// <returns>The new value.</returns>
    public async ValueTask<T> ChangeAsync(
        Bytes key, Func<T?, T> change, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (_indexed is { } indexed)
        {
            return await indexed.ChangeAsync(key, change, cancellationToken);
        }

        T next = default!;
        await Store.ChangeAsync(
            KeyOf(key),
            found =>
            {
                next = change(found is null ? default : Read(found));
                return _serializer.Serialize(next);
            },
            cancellationToken);
        return next;
    }

    /// <summary>Deletes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the wait; the deletion may still take place.</param>
    /// <returns>Whether the key existed.</returns>
    public async ValueTask<bool> DeleteAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return _indexed is { } indexed
            ? await indexed.DeleteAsync(key, cancellationToken)
            : (await Store.DeleteAsync(KeyRange.Single(KeyOf(key)), cancellationToken)).Deleted > 0;
    }

    /// <summary>All keys and values in ascending order, at one revision.</summary>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="StoreException">Compacted: the revision was compacted before the end was reached.</exception>
    public async IAsyncEnumerable<KeyValuePair<Bytes, T>> EnumerateAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (KeyValue found in Store.EnumerateAsync(KeyRange.Prefix(Prefix), cancellationToken))
        {
            if (!IsLock(found))
            {
                yield return new(NameOf(found), Read(found));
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
        CollectionFollower<T>.FollowAsync(Store, this, All, cancellationToken);

    /// <summary>Reads the collection into memory, and keeps that copy current until it is disposed.</summary>
    /// <param name="cancellationToken">Cancels the wait for the first list.</param>
    public ValueTask<LiveView<T>> OpenViewAsync(CancellationToken cancellationToken = default) =>
        LiveView<T>.OpenAsync(WatchAsync, cancellationToken);

    internal CollectionItem<T> ItemOf(KeyValue found) => new(NameOf(found), Read(found), found.ModRevision);

    /// <summary>
    /// Whether a key belongs to a lock whose name lies in this collection. Programs also name items after their leases,
    /// to register their instances, so the value decides.
    /// </summary>
    internal bool IsLock(KeyValue found) => LockQueue.IsCandidate(found) && !IsItem(found);

    private bool IsItem(KeyValue found)
    {
        try
        {
            Read(found);
            return !found.Value.IsEmpty || !NameOf(found).Span.Contains((byte)'/');
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return false;
        }
    }
}
