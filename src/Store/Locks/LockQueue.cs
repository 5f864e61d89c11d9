using System.Text;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Locks;

/// <summary>
/// The candidates for a lock as of one revision. Each creates a key below the lock's name, and has the lock when all
/// keys that were created before are gone. Keys are named as in etcd's clients (client/v3/concurrency/mutex.go and
/// election.go), so that programs in other languages can join the same queue. One caller at a time may read or follow
/// it.
/// </summary>
internal sealed class LockQueue(IKeelsonStore store, Bytes name)
{
    private readonly LinkedList<LockPlace> _order = [];
    private readonly Dictionary<Bytes, LinkedListNode<LockPlace>> _nodes = [];
    private bool _readsValues;

    /// <summary>The revision as of which the queue is known.</summary>
    public Revision Revision { get; private set; }

    public static bool IsCandidate(KeyValue found) => LockKey.Is(found.Key.Span, found.Lease.Value);

    public static KeyValue? FindHolder(RangeResult below, Bytes name) =>
        below.KeyValues.Where(each => IsCandidateFor(name, each)).MinBy(static each => each.CreateRevision);

    public static KeyRange Below(Bytes name) => KeyRange.Prefix((byte[])[.. name.Span, (byte)'/']);

    public bool IsFirst(LockPlace place) => _order.First?.Value == place;

    /// <summary>Creates a candidate's key. It waits while the store is too busy, as when thousands join.</summary>
    /// <param name="reads">Whether to read the queue too. If not, another caller may be following it meanwhile.</param>
    public async ValueTask<LockPlace> JoinAsync(
        LeaseId lease, StoreLockOptions options, bool reads, CancellationToken cancellation)
    {
        Bytes key = (byte[])[.. Below(name).Start.Span, .. Encoding.ASCII.GetBytes($"{lease.Value:x}")];
        Operation[] put = [Operation.Put(key, options.Holder, new PutOptions { Lease = lease })];
        while (true)
        {
            try
            {
                return new LockPlace(key, reads
                    ? await ReadAsync(put, key, cancellation)
                    : (await store.TransactAsync(new Transaction { Then = put }, cancellation)).Revision);
            }
            catch (StoreException exception) when (exception.Error == StoreError.TooManyRequests)
            {
                await Task.Delay(RetryDelays.UntilReady, options.TimeProvider, cancellation);
            }
        }
    }

    /// <summary>Waits until a candidate is first, or until its key is gone. The queue must have been read.</summary>
    public async ValueTask WaitAsync(LockPlace place, CancellationToken cancellation)
    {
        while (!IsDecided(place))
        {
            try
            {
                await FollowAsync(place, cancellation);
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                await ReadAsync([], place.Key, cancellation);
            }
        }
    }

    /// <summary>The keys of locks whose names begin with this one and a slash are not.</summary>
    private static bool IsCandidateFor(Bytes name, KeyValue found) =>
        !found.Key.Span[(name.Length + 1)..].Contains((byte)'/') && IsCandidate(found);

    private bool IsDecided(LockPlace place) =>
        Revision >= place.Created && (IsFirst(place) || _nodes.GetValueOrDefault(place.Key)?.Value != place);

    private async ValueTask FollowAsync(LockPlace place, CancellationToken cancellation)
    {
        await foreach (WatchBatch batch in store.WatchAsync(Below(name), Revision.Next(), cancellation: cancellation))
        {
            foreach (WatchChange change in batch.Changes)
            {
                Apply(change.KeyValue);
            }

            Revision = batch.Revision;
            if (IsDecided(place))
            {
                return;
            }
        }
    }

    /// <summary>Reads the queue in a transaction: other reads of a replicated store may be behind.</summary>
    /// <returns>The revision of that transaction.</returns>
    private async ValueTask<Revision> ReadAsync(Operation[] before, Bytes own, CancellationToken cancellation)
    {
        Operation read = Operation.Get(new RangeQuery { Keys = Below(name), KeysOnly = !_readsValues });
        TransactionResult result = await store.TransactAsync(
            new Transaction { Then = [.. before, read] }, cancellation);
        if (!_readsValues && result.Results[^1].KeyValues.Any(each => each.Key == own && each.Lease == default))
        {
            // A server that omits leases with the values would make every candidate look like data.
            _readsValues = true;
            await ReadAsync([], own, cancellation);
            return result.Revision;
        }

        _order.Clear();
        _nodes.Clear();
        foreach (KeyValue found in result.Results[^1].KeyValues.OrderBy(static each => each.CreateRevision))
        {
            Apply(found);
        }

        return Revision = result.Revision;
    }

    /// <summary>A candidate keeps its place if it writes its key again, as the leader of an election may.</summary>
    private void Apply(KeyValue found)
    {
        if (IsCandidateFor(name, found))
        {
            if (!_nodes.ContainsKey(found.Key))
            {
                _nodes[found.Key] = _order.AddLast(new LockPlace(found.Key, found.CreateRevision));
            }
        }
        else if (_nodes.Remove(found.Key, out LinkedListNode<LockPlace>? node))
        {
            _order.Remove(node);
        }
    }
}

/// <summary>A candidate's key, and the revision that created it.</summary>
internal sealed record LockPlace(Bytes Key, Revision Created);
