using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Collections.Writes;

namespace Keelson.Cluster;

/// <summary>
/// The store of a host's member. Services receive it when they are constructed, before the host starts the member: a
/// worker takes it in its constructor, as data protection does.
/// </summary>
internal sealed class HostedMemberStore(ClusterService service)
    : IKeelsonStore, IStoreHealth, IConfiguredStore, IMeasuredStore
{
    public StoreOptions Options => ((IConfiguredStore)Store).Options;

    public string Directory => ((IConfiguredStore)Store).Directory;

    public Revision Revision => Store.Revision;

    public Revision CompactRevision => Store.CompactRevision;

    public StoreDamageException? Damage => ((IStoreHealth)Store).Damage;

    public string? Alarm => ((IStoreHealth)Store).Alarm;

    private IKeelsonStore Store => service.Member.Store;

    public ValueTask<StoreSpace> MeasureAsync() => ((IMeasuredStore)Store).MeasureAsync();

    public KeyValue? Get(Bytes key) => Store.Get(key);

    public RangeResult Range(RangeQuery query) => Store.Range(query);

    public ValueTask<KeyValue?> GetAsync(Bytes key, CancellationToken cancellationToken = default) =>
        Store.GetAsync(key, cancellationToken);

    public ValueTask<RangeResult> RangeAsync(RangeQuery query, CancellationToken cancellationToken = default) =>
        Store.RangeAsync(query, cancellationToken);

    public ValueTask<PutResult> PutAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        BeginWrite(KeyRange.Single(key)).PutAsync(key, value, options, cancellationToken);

    public PutResult Put(Bytes key, Bytes value, PutOptions? options = null) =>
        BeginWrite(KeyRange.Single(key)).Put(key, value, options);

    public ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        Store.CreateAsync(key, value, options, cancellationToken);

    public ValueTask<ConditionalPutResult> UpdateAsync(
        Bytes key,
        Bytes value,
        Revision expectedRevision,
        PutOptions? options = null,
        CancellationToken cancellationToken = default) =>
        Store.UpdateAsync(key, value, expectedRevision, options, cancellationToken);

    public ValueTask<DeleteResult> DeleteAsync(KeyRange keys, CancellationToken cancellationToken = default) =>
        BeginWrite(keys).DeleteAsync(keys, cancellationToken);

    public DeleteResult Delete(KeyRange keys) => BeginWrite(keys).Delete(keys);

    public ValueTask<TransactionResult> TransactAsync(
        Transaction transaction, CancellationToken cancellationToken = default) =>
        Store.TransactAsync(transaction, cancellationToken);

    public TransactionResult Transact(Transaction transaction) => Store.Transact(transaction);

    public ValueTask CompactAsync(
        Revision revision, bool physical = false, CancellationToken cancellationToken = default) =>
        Store.CompactAsync(revision, physical, cancellationToken);

    public IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        CancellationToken cancellation = default) =>
        Store.WatchAsync(keys, from, options, cancellation);

    public ValueTask<LeaseGrant> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default) =>
        Store.GrantLeaseAsync(timeToLive, id, cancellationToken);

    public LeaseGrant GrantLease(TimeSpan timeToLive, LeaseId id = default) => Store.GrantLease(timeToLive, id);

    public ValueTask RevokeLeaseAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        Store.RevokeLeaseAsync(id, cancellationToken);

    public ValueTask<bool> KeepLeaseAliveAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        Store.KeepLeaseAliveAsync(id, cancellationToken);

    public TimeSpan? GetLeaseTimeToLive(LeaseId id) => Store.GetLeaseTimeToLive(id);

    public IReadOnlyList<LeaseId> ListLeases() => Store.ListLeases();

    public ValueTask<TimeSpan?> GetLeaseTimeToLiveAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        Store.GetLeaseTimeToLiveAsync(id, cancellationToken);

    public ValueTask<IReadOnlyList<LeaseId>> ListLeasesAsync(CancellationToken cancellationToken = default) =>
        Store.ListLeasesAsync(cancellationToken);

    /// <summary>A transaction on collections knows this object as its store, and not the member's.</summary>
    private IKeelsonStore BeginWrite(KeyRange keys)
    {
        TransactionCallback.NoteWrite(this, keys);
        return Store;
    }
}
