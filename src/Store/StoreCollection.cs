using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Keelson.Store;

/// <summary>
/// The keys below a prefix, with values of one type. Keys are given and returned without the prefix. It holds no state:
/// any number of collections may be made for the same keys, also of other stores.
/// </summary>
/// <example><code>
/// StoreCollection&lt;Ship&gt; ships = store.GetCollection("ships/", FleetJson.Default.Ship);
/// await ships.PutAsync("beagle", new Ship("at anchor"));
/// await ships.ChangeAsync("beagle", ship => ship! with { State = "under way" });
/// </code></example>
public sealed class StoreCollection<T>
{
    private readonly IKeelsonStore _store;
    private readonly Bytes _prefix;
    private readonly IValueSerializer<T> _serializer;

    internal StoreCollection(IKeelsonStore store, Bytes prefix, IValueSerializer<T> serializer)
    {
        _store = store;
        _prefix = prefix;
        _serializer = serializer;
    }

    /// <summary>The range of the collection's full keys, for a watch or a deletion.</summary>
    public KeyRange Keys => KeyRange.Prefix(_prefix);

    /// <summary>The full key with the prefix, for conditions and operations of a transaction.</summary>
    /// <param name="key">At least one byte.</param>
    /// <exception cref="StoreException">EmptyKey.</exception>
    public Bytes KeyOf(Bytes key) =>
        key.IsEmpty ? throw new StoreException(StoreError.EmptyKey) : (byte[])[.. _prefix.Span, .. key.Span];

    /// <summary>The inverse of <see cref="KeyOf"/>, for keys that were read or watched through the store.</summary>
    /// <exception cref="ArgumentException">The key is not in this collection.</exception>
    public Bytes NameOf(KeyValue found) => found.Key.Span.StartsWith(_prefix.Span)
        ? new Bytes(found.Key.Memory[_prefix.Length..])
        : throw new ArgumentException($"expected a key below {_prefix}, found {found.Key}", nameof(found));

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
        return await _store.GetAsync(KeyOf(key), cancellationToken) is { } found ? Read(found) : default;
    }

    /// <summary>Reads a value locally; null, or the default of a value type, if the key does not exist.</summary>
    public T? Get(Bytes key) => TryGetValue(key, out T? value) ? value : default;

    /// <summary>Reads a value locally.</summary>
    /// <returns>Whether the key exists.</returns>
    public bool TryGetValue(Bytes key, [MaybeNullWhen(false)] out T value)
    {
        KeyValue? found = _store.Get(KeyOf(key));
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
    public ValueTask<PutResult> PutAsync(
        Bytes key, T value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        _store.PutAsync(KeyOf(key), _serializer.Serialize(value), options, cancellationToken);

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
        CancellationToken cancellationToken = default) =>
        Read(await _store.GetOrCreateAsync(
            KeyOf(key),
            async cancellation => _serializer.Serialize(await factory(cancellation)),
            options,
            cancellationToken));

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
        T next = default!;
        await _store.ChangeAsync(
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
        return (await _store.DeleteAsync(KeyRange.Single(KeyOf(key)), cancellationToken)).Deleted > 0;
    }

    /// <summary>All keys and values in ascending order, at one revision.</summary>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="StoreException">Compacted: the revision was compacted before the end was reached.</exception>
    public async IAsyncEnumerable<KeyValuePair<Bytes, T>> EnumerateAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (KeyValue found in _store.EnumerateAsync(KeyRange.Prefix(_prefix), cancellationToken))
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
        CollectionFollower<T>.FollowAsync(_store, this, cancellationToken);

    /// <summary>Reads the collection into memory, and keeps that copy current until it is disposed.</summary>
    /// <param name="cancellationToken">Cancels the wait for the first list.</param>
    public ValueTask<LiveView<T>> OpenViewAsync(CancellationToken cancellationToken = default) =>
        LiveView<T>.OpenAsync(this, cancellationToken);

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
