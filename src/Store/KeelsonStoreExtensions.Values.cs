using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Collections.Writes;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;

namespace Keelson.Store;

// Read-modify-write helpers and typed collections.
public static partial class KeelsonStoreExtensions
{
    private const string ContextNeeded = "Pass a JsonTypeInfo of a source-generated context instead.";

    /// <summary>
    /// Reads a key, and creates it if it does not exist. All callers get the one value that was stored.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="key">At least one byte.</param>
    /// <param name="factory">
    /// Creates the value. Concurrent callers may each run their factory; one result is stored.
    /// </param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the factory and the wait; the key may still be created.</param>
    /// <exception cref="StoreException">EmptyKey, LeaseNotFound, RequestTooLarge.</exception>
    public static async ValueTask<KeyValue> GetOrCreateAsync(
        this IKeelsonStore store,
        Bytes key,
        Func<CancellationToken, ValueTask<Bytes>> factory,
        PutOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(factory);
        if (await LatestReads.GetAsync(store, key, new StoreCaller(cancellationToken)) is { } found)
        {
            return found;
        }

        Bytes value = await factory(cancellationToken);
        ConditionalPutResult result = await store.CreateAsync(key, value, options, cancellationToken);
        return result.Succeeded ? Written(key, value, null, result.Revision, options) : result.Existing!;
    }

    /// <summary>
    /// Changes a key based on its current value. If somebody else changes it in between, the new value is passed to
    /// <paramref name="change"/> again, so that no change is lost.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="key">At least one byte.</param>
    /// <param name="change">
    /// Gets the key, or null if it does not exist. Returns its new value, or null to delete it. It may run several
    /// times.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the change may still take place.</param>
    /// <returns>The key after the change, null if it does not exist. Its lease is as before.</returns>
    /// <exception cref="StoreException">EmptyKey, LeaseNotFound, RequestTooLarge.</exception>
    public static async ValueTask<KeyValue?> ChangeAsync(
        this IKeelsonStore store,
        Bytes key,
        Func<KeyValue?, Bytes?> change,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(change);
        if (!KeyUpdateQueues.HasWaiters(store, key))
        {
            // No write confirms the read if the function throws, or leaves a missing key missing.
            KeyValue? before = await LatestReads.GetAsync(store, key, new StoreCaller(cancellationToken));
            (bool succeeded, KeyValue? after) = await TryChangeAsync(store, key, before, change, cancellationToken);
            if (succeeded)
            {
                return after;
            }
        }

        return await ChangeQueuedAsync(store, key, change, cancellationToken);
    }

    /// <summary>
    /// The keys below a prefix, with values of one type that are stored as JSON. A write throws
    /// <see cref="ArgumentException"/> for a value that would not come back as it was put.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="prefix">What all keys of the collection begin with, for example <c>ships/</c>.</param>
    /// <param name="typeInfo">
    /// From a source-generated context, for example <c>FleetJson.Default.Ship</c>, so that the program can be trimmed
    /// and compiled natively.
    /// </param>
    public static StoreCollection<T> GetCollection<T>(
        this IKeelsonStore store, Bytes prefix, JsonTypeInfo<T> typeInfo)
    {
        ArgumentNullException.ThrowIfNull(typeInfo);
        return new StoreCollection<T>(store, prefix, JsonValueSerializer<T>.For(typeInfo));
    }

    /// <summary>
    /// The keys below a prefix, with values of one type that are stored as JSON. It inspects the type by reflection,
    /// which a trimmed or natively compiled program cannot do. A write throws <see cref="ArgumentException"/> for a
    /// value that would not come back as it was put.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="prefix">What all keys of the collection begin with, for example <c>ships/</c>.</param>
    [RequiresUnreferencedCode(ContextNeeded)]
    [RequiresDynamicCode(ContextNeeded)]
    public static StoreCollection<T> GetCollection<T>(this IKeelsonStore store, Bytes prefix) =>
        store.GetCollection<T>(prefix, JsonSerializerOptions.Default);

    /// <summary>A collection whose values become JSON by reflection, with the given options.</summary>
    /// <param name="store">The store.</param>
    /// <param name="prefix">What all keys of the collection begin with, for example <c>ships/</c>.</param>
    /// <param name="options">
    /// How values become JSON. They cannot be changed afterwards. The collection also stores public fields and reads
    /// private setters, which does not affect other uses of the options.
    /// </param>
    [RequiresUnreferencedCode(ContextNeeded)]
    [RequiresDynamicCode(ContextNeeded)]
    public static StoreCollection<T> GetCollection<T>(
        this IKeelsonStore store, Bytes prefix, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.MakeReadOnly(populateMissingResolver: true);
        return store.GetCollection(prefix, options.GetTypeInfo<T>());
    }

    /// <summary>The keys below a prefix, with values of one type that are stored as a serializer says.</summary>
    /// <param name="store">The store.</param>
    /// <param name="prefix">What all keys of the collection begin with, for example <c>ships/</c>.</param>
    /// <param name="serializer">Turns values into bytes and back.</param>
    public static StoreCollection<T> GetCollection<T>(
        this IKeelsonStore store, Bytes prefix, IValueSerializer<T> serializer)
    {
        ArgumentNullException.ThrowIfNull(serializer);
        return new StoreCollection<T>(store, prefix, serializer);
    }

    /// <summary>The transaction behind <c>CreateAsync</c> and <c>UpdateAsync</c>.</summary>
    internal static async ValueTask<ConditionalPutResult> PutWhenAsync(
        this IKeelsonStore store, Condition condition, Bytes key, Operation put, CancellationToken cancellationToken)
    {
        await CallerThread.LeaveAsync();
        var transaction = new Transaction { When = [condition], Then = [put], Otherwise = [Operation.Get(key)] };
        TransactionResult result = await store.TransactAsync(transaction, cancellationToken);
        KeyValue? existing = result.Results[0].KeyValues is [KeyValue found, ..] ? found : null;
        return new ConditionalPutResult(result.Succeeded, result.Revision, existing);
    }

    /// <summary>Used under contention: queues behind this program's other callers for the key.</summary>
    private static async ValueTask<KeyValue?> ChangeQueuedAsync(
        IKeelsonStore store, Bytes key, Func<KeyValue?, Bytes?> change, CancellationToken cancellationToken)
    {
        using KeyUpdateQueues.KeyTicket ticket = KeyUpdateQueues.Join(store, key);
        await ticket.WaitAsync(cancellationToken);
        bool succeeded = false;
        KeyValue? found = await LatestReads.GetAsync(store, key, new StoreCaller(cancellationToken));
        while (!succeeded)
        {
            (succeeded, found) = await TryChangeAsync(store, key, found, change, cancellationToken);
        }

        return found;
    }

    /// <returns>Whether the change succeeded, and the key as it is now.</returns>
    private static async ValueTask<(bool Succeeded, KeyValue? Now)> TryChangeAsync(
        IKeelsonStore store,
        Bytes key,
        KeyValue? before,
        Func<KeyValue?, Bytes?> change,
        CancellationToken cancellationToken) => (change(before), before) switch
        {
            (null, null) => (true, null),
            (null, { } old) => await TryDeleteAsync(store, old, cancellationToken),
            ({ } next, _) => await TryPutAsync(store, key, next, before, cancellationToken),
        };

    /// <returns>Whether the put succeeded, and the key as it is now.</returns>
    private static async ValueTask<(bool Succeeded, KeyValue? Now)> TryPutAsync(
        IKeelsonStore store, Bytes key, Bytes value, KeyValue? before, CancellationToken cancellationToken)
    {
        // A put without a lease would detach the key from the one that it has.
        PutOptions? options = before is { Lease.Value: not 0 } ? new PutOptions { Lease = before.Lease } : null;
        ConditionalPutResult result = await store.UpdateAsync(
            key, value, before?.ModRevision ?? default, options, cancellationToken);
        return (result.Succeeded, result.Succeeded
            ? Written(key, value, before, result.Revision, options)
            : result.Existing);
    }

    private static async ValueTask<(bool Succeeded, KeyValue? Now)> TryDeleteAsync(
        IKeelsonStore store, KeyValue before, CancellationToken cancellationToken)
    {
        var transaction = new Transaction
        {
            When = [Condition.Unchanged(before.Key, before.ModRevision)],
            Then = [Operation.Delete(KeyRange.Single(before.Key))],
            Otherwise = [Operation.Get(before.Key)],
        };
        TransactionResult result = await store.TransactAsync(transaction, cancellationToken);
        return (result.Succeeded, result.Results[0].KeyValues is [KeyValue found, ..] ? found : null);
    }

    private static KeyValue Written(
        Bytes key, Bytes value, KeyValue? before, Revision revision, PutOptions? options) => new()
        {
            Key = key,
            Value = value,
            CreateRevision = before?.CreateRevision ?? revision,
            ModRevision = revision,
            Version = (before?.Version ?? 0) + 1,
            Lease = options?.Lease ?? default,
        };
}
