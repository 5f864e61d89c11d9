using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;

namespace Keelson.Store;

/// <summary>
/// The operations of a store: reads, writes, transactions, watches and leases. They mean the same whether the store is
/// embedded, replicated or remote. The tests of a program can use a simpler implementation.
/// </summary>
public interface IKeelsonStore
{
    /// <inheritdoc cref="KeyValueStore.Revision"/>
    Revision Revision { get; }

    /// <inheritdoc cref="KeyValueStore.CompactRevision"/>
    Revision CompactRevision { get; }

    /// <inheritdoc cref="KeyValueStore.Get"/>
    KeyValue? Get(Bytes key);

    /// <inheritdoc cref="KeyValueStore.GetAsync"/>
    ValueTask<KeyValue?> GetAsync(Bytes key, CancellationToken cancellationToken = default) =>
        LatestReads.ReadAsync(
            this, key, static (store, key) => store.Get(key), new StoreCaller(cancellationToken));

    /// <inheritdoc cref="KeyValueStore.Range"/>
    RangeResult Range(RangeQuery query);

    /// <inheritdoc cref="KeyValueStore.RangeAsync"/>
    ValueTask<RangeResult> RangeAsync(RangeQuery query, CancellationToken cancellationToken = default) =>
        LatestReads.ReadAsync(
            this, query, static (store, query) => store.Range(query), new StoreCaller(cancellationToken));

    /// <inheritdoc cref="KeyValueStore.PutAsync"/>
    ValueTask<PutResult> PutAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.Put"/>
    PutResult Put(Bytes key, Bytes value, PutOptions? options = null) =>
        CallerThread.Wait(() => PutAsync(key, value, options));

    /// <inheritdoc cref="KeyValueStore.CreateAsync"/>
    ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.UpdateAsync"/>
    ValueTask<ConditionalPutResult> UpdateAsync(
        Bytes key,
        Bytes value,
        Revision expectedRevision,
        PutOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.DeleteAsync"/>
    ValueTask<DeleteResult> DeleteAsync(KeyRange keys, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.Delete"/>
    DeleteResult Delete(KeyRange keys) => CallerThread.Wait(() => DeleteAsync(keys));

    /// <inheritdoc cref="KeyValueStore.TransactAsync"/>
    ValueTask<TransactionResult> TransactAsync(Transaction transaction, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.Transact"/>
    TransactionResult Transact(Transaction transaction) => CallerThread.Wait(() => TransactAsync(transaction));

    /// <inheritdoc cref="KeyValueStore.CompactAsync"/>
    ValueTask CompactAsync(Revision revision, bool physical = false, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.WatchAsync"/>
    IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KeyValueStore.GrantLeaseAsync"/>
    ValueTask<LeaseGrant> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.GrantLease"/>
    LeaseGrant GrantLease(TimeSpan timeToLive, LeaseId id = default) =>
        CallerThread.Wait(() => GrantLeaseAsync(timeToLive, id));

    /// <inheritdoc cref="KeyValueStore.RevokeLeaseAsync"/>
    ValueTask RevokeLeaseAsync(LeaseId id, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.KeepLeaseAliveAsync"/>
    ValueTask<bool> KeepLeaseAliveAsync(LeaseId id, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueStore.GetLeaseTimeToLive"/>
    TimeSpan? GetLeaseTimeToLive(LeaseId id);

    /// <inheritdoc cref="KeyValueStore.GetLeaseTimeToLiveAsync"/>
    ValueTask<TimeSpan?> GetLeaseTimeToLiveAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        LatestReads.ReadAsync(
            this, id, static (store, id) => store.GetLeaseTimeToLive(id), new StoreCaller(cancellationToken));

    /// <inheritdoc cref="KeyValueStore.ListLeases"/>
    IReadOnlyList<LeaseId> ListLeases();

    /// <inheritdoc cref="KeyValueStore.ListLeasesAsync"/>
    ValueTask<IReadOnlyList<LeaseId>> ListLeasesAsync(CancellationToken cancellationToken = default) =>
        LatestReads.ReadAsync(
            this, argument: 0, static (store, _) => store.ListLeases(), new StoreCaller(cancellationToken));
}
