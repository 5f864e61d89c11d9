using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Store;
using KeyValue = Keelson.Store.KeyValue;

namespace Keelson.Simulation.Indexes;

/// <summary>
/// What collections need of a store, in memory and at every revision: the store itself has simulations of its own.
/// </summary>
internal sealed class StoreTimeline
{
    private static readonly Comparer<KeyValue> ByKey =
        Comparer<KeyValue>.Create(static (one, other) => one.Key.Span.SequenceCompareTo(other.Key.Span));

    private readonly List<Moment> _moments = [new(1, [], [])];

    public long Revision => _moments[^1].Revision;

    public long Compacted { get; set; }

    /// <summary>What the next write adds to the revision besides 1, as Keelson's first after a restore does.</summary>
    public long Jump { get; set; }

    public HashSet<long> Leases { get; } = [];

    public static bool Contains(KeyRange keys, Bytes key) => keys.End.IsEmpty
        ? key == keys.Start
        : key.Span.SequenceCompareTo(keys.Start.Span) >= 0
            && (keys.End.Span is [0] || key.Span.SequenceCompareTo(keys.End.Span) < 0);

    /// <summary>Also those that are compacted.</summary>
    public IEnumerable<WatchChange> ListChanges(KeyRange keys, long after) => _moments.Skip(PlaceOf(after) + 1)
        .SelectMany(static moment => moment.Changes).Where(change => Contains(keys, change.KeyValue.Key));

    public RangeResult Read(RangeQuery query)
    {
        long revision = query.Revision is { Value: > 0 } asked ? asked : Revision;
        if (revision > Revision || revision < Compacted)
        {
            throw new StoreException(revision > Revision ? StoreError.FutureRevision : StoreError.Compacted);
        }

        List<KeyValue> found = Find(_moments[PlaceOf(revision)].Keys, query.Keys);
        IEnumerable<KeyValue> sorted = query.IsDescending ? Enumerable.Reverse(found) : found;
        int count = query.CountOnly ? 0 : query.Limit == 0 ? found.Count : query.Limit;
        KeyValue[] page = [.. sorted.Take(count).Select(each => query.KeysOnly ? each with { Value = default } : each)];
        return new RangeResult(Revision, page, found.Count, More: !query.CountOnly && page.Length < found.Count);
    }

    public TransactionResult Execute(TxnRequest request)
    {
        List<WatchChange> changes = [];
        TransactionResult result = Execute(request, changes);
        Commit(changes);
        return result with { Revision = Revision };
    }

    public void Revoke(long lease)
    {
        Leases.Remove(lease);
        Commit([.. _moments[^1].Keys.Where(each => each.Lease.Value == lease).Select(Deletion)]);
    }

    /// <summary>Stands for so many writes of other keys.</summary>
    public void Pass(long revisions) => _moments.Add(new(Revision + Jump + revisions, _moments[^1].Keys, []));

    /// <summary>Returns to a backup of an earlier revision.</summary>
    public void Restore(long revision)
    {
        _moments.RemoveAll(moment => moment.Revision > revision);
        Compacted = Math.Min(Compacted, Revision);
        Leases.UnionWith(_moments[^1].Keys.Select(static each => each.Lease.Value).Where(static lease => lease != 0));
    }

    private static KeyRange RangeOf(ByteString key, ByteString end) =>
        KeyRange.Between(new Bytes(key.Memory), new Bytes(end.Memory));

    private static List<KeyValue> Find(List<KeyValue> all, KeyRange keys)
    {
        int first = all.BinarySearch(new KeyValue { Key = keys.Start, Value = default }, ByKey);
        return [.. all.Skip(first < 0 ? ~first : first).TakeWhile(each => Contains(keys, each.Key))];
    }

    private int PlaceOf(long revision) => _moments.FindLastIndex(moment => moment.Revision <= revision);

    private TransactionResult Execute(TxnRequest request, List<WatchChange> changes)
    {
        bool holds = request.Compare.All(Holds);
        return new(Revision, holds, [.. (holds ? request.Success : request.Failure).Select(Apply)]);

        OperationResult Apply(RequestOp operation)
        {
            if (operation.RequestRange is { } read)
            {
                KeyRange keys = RangeOf(read.Key, read.RangeEnd);
                RangeResult found = Read(new() { Keys = keys, Revision = read.Revision, KeysOnly = read.KeysOnly });
                return new OperationResult { KeyValues = found.KeyValues, Count = found.Count };
            }

            int before = changes.Count;
            changes.AddRange(operation switch
            {
                { RequestPut: { } put } => [Put(put)],
                { RequestDeleteRange: { } delete } =>
                    Find(_moments[^1].Keys, RangeOf(delete.Key, delete.RangeEnd)).Select(Deletion),
                _ => [],
            });
            return operation.RequestTxn is { } nested
                ? new OperationResult { Nested = Execute(nested, changes) }
                : new OperationResult { Count = changes.Count - before };
        }
    }

    private bool Holds(Compare compare)
    {
        List<KeyValue> found = Find(_moments[^1].Keys, RangeOf(compare.Key, compare.RangeEnd));
        IEnumerable<int> orders = compare.Target switch
        {
            Compare.Types.CompareTarget.Mod =>
                found.Select(static each => each.ModRevision.Value).DefaultIfEmpty()
                    .Select(revision => revision.CompareTo(compare.ModRevision)),
            Compare.Types.CompareTarget.Create =>
                found.Select(static each => each.CreateRevision.Value).DefaultIfEmpty()
                    .Select(revision => revision.CompareTo(compare.CreateRevision)),
            Compare.Types.CompareTarget.Value =>
                found.Select(each => each.Value.Span.SequenceCompareTo(compare.Value.Span)).DefaultIfEmpty(1),
            _ => throw new NotSupportedException($"a comparison of {compare.Target}"),
        };
        return orders.All(order => compare.Result switch
        {
            Compare.Types.CompareResult.Equal => order == 0,
            Compare.Types.CompareResult.Less => order < 0,
            _ => throw new NotSupportedException($"the comparison {compare.Result}"),
        });
    }

    private WatchChange Put(PutRequest put)
    {
        if (put.Lease != 0 && !Leases.Contains(put.Lease))
        {
            throw new StoreException(StoreError.LeaseNotFound);
        }

        KeyValue? before = Find(_moments[^1].Keys, RangeOf(put.Key, ByteString.Empty)).FirstOrDefault();
        var after = new KeyValue
        {
            Key = new Bytes(put.Key.Memory),
            Value = new Bytes(put.Value.Memory),
            CreateRevision = before?.CreateRevision ?? Revision + Jump + 1,
            ModRevision = Revision + Jump + 1,
            Version = (before?.Version ?? 0) + 1,
            Lease = put.Lease,
        };
        return new WatchChange(after, IsDelete: false, Previous: null);
    }

    private WatchChange Deletion(KeyValue gone) =>
        new(new() { Key = gone.Key, Value = default, ModRevision = Revision + Jump + 1 }, IsDelete: true, null);

    private void Commit(List<WatchChange> changes)
    {
        if (changes.DistinctBy(static change => change.KeyValue.Key).Count() < changes.Count)
        {
            throw new StoreException(StoreError.DuplicateKey);
        }

        if (changes.Count == 0)
        {
            return;
        }

        List<KeyValue> keys = [.. _moments[^1].Keys];
        foreach ((KeyValue changed, bool isDelete, _) in changes)
        {
            int at = keys.BinarySearch(changed, ByKey);
            keys.RemoveRange(Math.Max(at, 0), at < 0 ? 0 : 1);
            keys.InsertRange(at < 0 ? ~at : at, isDelete ? [] : [changed]);
        }

        _moments.Add(new(Revision + Jump + 1, keys, changes));
        Jump = 0;
    }

    private sealed record Moment(long Revision, List<KeyValue> Keys, List<WatchChange> Changes);
}
