using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>One instance's way to a store, which fails as that to a replica or a server does.</summary>
internal sealed class UnreliableStore(IKeelsonStore store) : IKeelsonStore, IMeasuredStore
{
    private int _responsesToLose;
    private int _refused;
    private int _transactions;
    private int _keysGiven;

    /// <summary>Calls time out, and watches wait.</summary>
    public bool IsCut { get; set; }

    /// <summary>Only watches wait.</summary>
    public bool HoldsWatches { get; set; }

    /// <summary>Once the store has answered this many transactions, it has no space for more.</summary>
    public int TransactionsMax { get; set; } = int.MaxValue;

    /// <summary>How full the store seems to be; null for the truth.</summary>
    public StoreSpace? Space { get; set; }

    /// <summary>Whether a watch has been held up at a change.</summary>
    public bool HasHeldAChange { get; private set; }

    /// <summary>How many calls have failed.</summary>
    public int Refused => Volatile.Read(ref _refused);

    /// <summary>How many transactions the store has answered.</summary>
    public int Transactions => Volatile.Read(ref _transactions);

    /// <summary>How many keys its reads, transactions and watches have returned.</summary>
    public int KeysGiven => Volatile.Read(ref _keysGiven);

    public Revision Revision => store.Revision;

    public Revision CompactRevision => store.CompactRevision;

    private IKeelsonStore Reached => IsCut ? throw Refuse() : store;

    /// <summary>The next transaction takes place, and times out.</summary>
    public void LoseResponse() => Volatile.Write(ref _responsesToLose, 1);

    public ValueTask<StoreSpace> MeasureAsync() =>
        Space is { } space ? new(space) : ((IMeasuredStore)Reached).MeasureAsync();

    public async ValueTask<TransactionResult> TransactAsync(
        Transaction transaction, CancellationToken cancellationToken = default)
    {
        if (Transactions >= TransactionsMax)
        {
            throw new StoreException(StoreError.NoSpace);
        }

        TransactionResult result = await Reached.TransactAsync(transaction, cancellationToken);
        Interlocked.Increment(ref _transactions);
        Interlocked.Add(ref _keysGiven, result.Results.Sum(static each => each.KeyValues.Count));
        return Interlocked.Exchange(ref _responsesToLose, 0) == 0 ? result : throw Refuse();
    }

    public async IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        while (true)
        {
            await foreach (WatchBatch batch in store.WatchAsync(keys, from, options, cancellation))
            {
                if (IsCut || HoldsWatches)
                {
                    break;
                }

                from = batch.Revision.Next();
                Interlocked.Add(ref _keysGiven, batch.Changes.Count);
                yield return batch;
            }

            HasHeldAChange = true;
            while (IsCut || HoldsWatches)
            {
                await Task.Delay(1, cancellation);
            }
        }
    }

    public async ValueTask<RangeResult> RangeAsync(RangeQuery query, CancellationToken cancellationToken = default)
    {
        RangeResult result = await Reached.RangeAsync(query, cancellationToken);
        Interlocked.Add(ref _keysGiven, result.KeyValues.Count);
        return result;
    }

    public ValueTask<LeaseGrant> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default) =>
        Reached.GrantLeaseAsync(timeToLive, id, cancellationToken);

    public ValueTask RevokeLeaseAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        Reached.RevokeLeaseAsync(id, cancellationToken);

    public ValueTask<bool> KeepLeaseAliveAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        Reached.KeepLeaseAliveAsync(id, cancellationToken);

    public KeyValue? Get(Bytes key) => Reached.Get(key);

    public RangeResult Range(RangeQuery query) => throw new NotSupportedException();

    public ValueTask<PutResult> PutAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<ConditionalPutResult> UpdateAsync(
        Bytes key,
        Bytes value,
        Revision expectedRevision,
        PutOptions? options = null,
        CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask<DeleteResult> DeleteAsync(KeyRange keys, CancellationToken cancellationToken = default) =>
        Reached.DeleteAsync(keys, cancellationToken);

    public ValueTask CompactAsync(
        Revision revision, bool physical = false, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public TimeSpan? GetLeaseTimeToLive(LeaseId id) => throw new NotSupportedException();

    public IReadOnlyList<LeaseId> ListLeases() => throw new NotSupportedException();

    private StoreException Refuse()
    {
        Interlocked.Increment(ref _refused);
        return new StoreException(StoreError.TimedOut);
    }
}
