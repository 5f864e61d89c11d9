using System.Text;
using Keelson.Base.Identity;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Locks;

/// <summary>
/// One candidate's entry in the queue for a lock. Each candidate creates a key below the lock's name, and has the lock
/// when all keys that were created before are gone. Keys are named as in etcd's clients (client/v3/concurrency/mutex.go
/// and election.go), so that programs in other languages can join the same queue.
/// </summary>
internal sealed class LockQueue
{
    private readonly IKeelsonStore _store;
    private readonly Bytes _name;
    private readonly HashSet<Bytes> _ahead = [];
    private Revision _read;
    private bool _readsValues;

    public LockQueue(IKeelsonStore store, Bytes name, LeaseId lease)
    {
        _store = store;
        _name = name;
        Key = (byte[])[.. Below(name).Start.Span, .. Encoding.ASCII.GetBytes($"{lease.Value:x}")];
    }

    public Bytes Key { get; }

    /// <summary>The revision that created the key; 0 if the key does not exist.</summary>
    public Revision CreateRevision { get; private set; }

    /// <summary>Whether all earlier candidates have left. Meaningless while <c>CreateRevision</c> is 0.</summary>
    public bool IsFirst => _ahead.Count == 0;

    /// <summary>The revision as of which the queue is known.</summary>
    public Revision Revision => _read;

    public static bool IsCandidate(KeyValue found) => LockKey.Is(found.Key.Span, found.Lease.Value);

    /// <summary>A lock's keys, without those of locks whose names begin with this one and a slash.</summary>
    public static IEnumerable<KeyValue> Candidates(IEnumerable<KeyValue> found, Bytes name) =>
        found.Where(each => !each.Key.Span[(name.Length + 1)..].Contains((byte)'/') && IsCandidate(each));

    public static KeyValue? FindHolder(RangeResult below, Bytes name) =>
        Candidates(below.KeyValues, name).MinBy(static entry => entry.CreateRevision);

    public static KeyRange Below(Bytes name) => KeyRange.Prefix((byte[])[.. name.Span, (byte)'/']);

    /// <summary>False if the store is too busy, as when thousands join at once and each reads the queue.</summary>
    public async ValueTask<bool> TryJoinAsync(Bytes holder, LeaseId lease, CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync([Operation.Put(Key, holder, new PutOptions { Lease = lease })], cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.Error == StoreError.TooManyRequests)
        {
            return false;
        }
    }

    /// <summary>Waits until this candidate is first, or until its own key is gone.</summary>
    public async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        while (CreateRevision.Value != 0 && !IsFirst)
        {
            try
            {
                await FollowAsync(cancellationToken);
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                await ReadAsync([], cancellationToken);
            }
        }
    }

    private async ValueTask FollowAsync(CancellationToken cancellationToken)
    {
        await foreach (WatchBatch batch in _store.WatchAsync(
            Below(_name), from: _read.Next(), cancellation: cancellationToken))
        {
            foreach (WatchChange change in batch.Changes.Where(static change => !IsCandidate(change.KeyValue)))
            {
                _ahead.Remove(change.KeyValue.Key);
                if (change.KeyValue.Key == Key)
                {
                    CreateRevision = default;
                }
            }

            _read = batch.Revision;
            if (IsFirst || CreateRevision.Value == 0)
            {
                return;
            }
        }
    }

    /// <summary>Reads the queue in a transaction: other reads of a replicated store may be behind.</summary>
    private async ValueTask ReadAsync(Operation[] before, CancellationToken cancellationToken)
    {
        Operation read = Operation.Get(new RangeQuery { Keys = Below(_name), KeysOnly = !_readsValues });
        TransactionResult result = await _store.TransactAsync(
            new Transaction { Then = [.. before, read] }, cancellationToken);
        if (!_readsValues && result.Results[^1].KeyValues.Any(each => each.Key == Key && each.Lease == default))
        {
            // A server that omits leases with the values would make every candidate look like data.
            _readsValues = true;
            await ReadAsync([], cancellationToken);
            return;
        }

        KeyValue[] candidates = [.. Candidates(result.Results[^1].KeyValues, _name)];
        CreateRevision = Array.Find(candidates, each => each.Key == Key)?.CreateRevision ?? default;
        _ahead.Clear();
        _ahead.UnionWith(
            candidates.Where(each => each.CreateRevision < CreateRevision).Select(static each => each.Key));
        _read = result.Revision;
    }
}
