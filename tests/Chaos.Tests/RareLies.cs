using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd;

namespace Keelson.Chaos.Tests;

/// <summary>Errors that show only in a combination of options, at an edge, or after a wait.</summary>
internal static class RareLies
{
    public static Dictionary<string, Action<LyingProxy>> All { get; } = new()
    {
        ["one filter at most"] = static proxy => proxy.Edit<RangeRequest>(
            static list => list.MinModRevision > 0 || list.MaxModRevision > 0,
            static list => list.MinCreateRevision = list.MaxCreateRevision = 0),
        ["targets need an order"] = static proxy =>
            proxy.Edit<RangeRequest>(static list => list.SortOrder == 0, static list => list.SortTarget = 0),
        ["collated keys"] = static proxy => proxy.Edit<RangeResponse>(
            static list => list.Kvs is [.., var upper, var lower, _]
                && upper.Key.Span[^1] == 'Z' && lower.Key.Span[^1] == 'a',
            static list => (list.Kvs[^3], list.Kvs[^2]) = (list.Kvs[^2], list.Kvs[^3])),
        ["forgotten leases"] = static proxy =>
            proxy.Edit<PutRequest>(static _ => true, static put => put.IgnoreLease = false),
        ["forgotten values"] = static proxy =>
            proxy.Edit<PutRequest>(static _ => true, static put => put.IgnoreValue = false),
        ["equal values are no change"] = SkipEqualValues,
        ["no limits in transactions"] = static proxy => EditInnerReads(proxy, static read => read.Limit = 0),
        ["no past in transactions"] = static proxy => EditInnerReads(proxy, static read => read.Revision = 0),
        ["two conditions at most"] = static proxy => proxy.Edit<TxnRequest>(
            static txn => txn.Compare.Count > 2,
            static txn => txn.Compare.Skip(2).ToList().ForEach(each => txn.Compare.Remove(each))),
        ["values less or equal"] = static proxy => proxy.Edit<TxnRequest>(static _ => true, IncludeEqualValues),
        ["nested conditions see writes"] = static proxy => proxy.Edit<TxnRequest>(
            static txn => txn.Success is [{ RequestPut: { } put }, { RequestTxn.Compare: [var inner] }]
                && inner is { HasModRevision: true, Result: Compare.Types.CompareResult.Less } && inner.Key == put.Key,
            static txn => txn.Success[1].RequestTxn.Compare[0].ModRevision = 0),
        ["events in the order of keys"] = static proxy => proxy.Replace<WatchResponse>(static each =>
            Lies.WithEvents(each, [.. each.Events.OrderBy(static change => change.Kv.ModRevision)
                .ThenBy(static change => change.Kv.Key.ToStringUtf8(), StringComparer.Ordinal)])),
        ["now includes the last write"] = ReplayLastWrite,
        ["short history"] = static proxy =>
        {
            long newest = 0;
            proxy.Edit<PutResponse>(static _ => true, put => newest = put.Header.Revision);
            Lies.EditWatches(
                proxy,
                watch => watch is { StartRevision: > 0, PrevKv: false } && watch.StartRevision < newest - 150,
                watch => watch.StartRevision = newest - 150);
        },
        ["batches split revisions"] = static proxy => proxy.Replace<WatchResponse>(static each => each.Events.Count > 0
            ? [.. each.Events.Chunk(10).SelectMany(batch => Lies.WithEvents(each.Clone(), batch))]
            : [each]),
        ["the compacted revision is refused"] = static proxy =>
        {
            Func<long> compacted = FollowCompactions(proxy);
            proxy.Edit<RangeRequest>(
                read => read.Revision > 0 && read.Revision == compacted(), static read => read.Revision--);
        },
        ["compacted watches skip ahead"] = static proxy =>
        {
            Func<long> compacted = FollowCompactions(proxy);
            Lies.EditWatches(
                proxy,
                watch => watch.StartRevision > 0 && watch.StartRevision < compacted(),
                watch => watch.StartRevision = compacted());
        },
        ["compactions drop their deletion"] = static proxy =>
        {
            Func<long> compacted = FollowCompactions(proxy);
            Lies.DropEvents(
                proxy, change => change.Type == Event.Types.EventType.Delete && change.Kv.ModRevision == compacted());
        },
        ["old leases sweep late"] = SweepLate,
        ["waiters lose patience"] = static proxy => GrantEarly(proxy, afterOneLeaves: false),
        ["waiters follow who gives up"] = static proxy => GrantEarly(proxy, afterOneLeaves: true),
        ["no time is left"] = static proxy =>
            proxy.Edit<LeaseTimeToLiveResponse>(static told => told.TTL > 0, static told => told.TTL = 0),
        ["time in milliseconds"] = static proxy =>
            proxy.Edit<LeaseTimeToLiveResponse>(static told => told.TTL > 0, static told => told.TTL *= 1000),
        ["first renewals are refused"] = static proxy =>
        {
            ConcurrentDictionary<long, bool> renewed = [];
            proxy.Edit<LeaseKeepAliveResponse>(each => renewed.TryAdd(each.ID, true), static each => each.TTL = 0);
        },
        ["a stream renews one lease"] = static proxy =>
        {
            // The proxy reads each stream in an asynchronous flow of its own.
            var first = new AsyncLocal<long?>();
            proxy.Edit<LeaseKeepAliveRequest>(static _ => true, each => each.ID = first.Value ??= each.ID);
        },
        ["one chosen ID"] = static proxy =>
            proxy.Edit<LeaseGrantRequest>(static grant => grant.ID == 0, static grant => grant.ID = 77),
        ["unlocking does nothing"] = static proxy =>
            proxy.Edit<UnlockRequest>(static _ => true, static each => each.Key = ByteString.CopyFromUtf8("nowhere")),
        ["no order in transactions"] = static proxy => EditInnerReads(proxy, static read => read.SortOrder = 0),
        ["no nested deletions"] = static proxy => proxy.Edit<TxnRequest>(
            static txn => txn.Success is [_, { RequestTxn.Success: [{ RequestDeleteRange: not null }] }],
            static txn => txn.Success[1].RequestTxn.Success[0].RequestDeleteRange.Key = ByteString.CopyFromUtf8("z")),
        ["empty values keep the old"] = static proxy =>
        {
            ConcurrentDictionary<ByteString, bool> written = [];
            proxy.Edit<PutRequest>(
                put => !written.TryAdd(put.Key, true) && put.Value.IsEmpty, static put => put.IgnoreValue = true);
        },
        ["updates leave their lease"] = static proxy =>
        {
            ConcurrentDictionary<ByteString, bool> attached = [];
            proxy.Edit<PutRequest>(
                put => put.Lease != 0 && Lies.IsLeased(put.Key) && !attached.TryAdd(put.Key, true),
                static put => put.Lease = 0);
        },
        ["locks on another lease"] = static proxy =>
        {
            long lasting = 0;
            proxy.Edit<LeaseGrantRequest>(_ => lasting == 0, grant => lasting = grant.ID);
            proxy.Edit<LockRequest>(static _ => true, wish => wish.Lease = lasting);
        },
        ["refused puts are applied"] = static proxy => proxy.Edit<PutResponse>(
            static put => put.Header.Revision % 50 == 0,
            static _ => throw new RpcException(new(StatusCode.InvalidArgument, "etcdserver: request is too large"))),
        ["grants stop"] = static proxy =>
        {
            int grants = 0;
            proxy.Fail<LeaseGrantRequest>(StatusCode.Unavailable, _ => Interlocked.Increment(ref grants) > 20);
        },
    };

    private static Func<long> FollowCompactions(LyingProxy proxy)
    {
        long compacted = 0;
        proxy.Edit<CompactionRequest>(static _ => true, each => Volatile.Write(ref compacted, each.Revision));
        return () => Volatile.Read(ref compacted);
    }

    private static void EditInnerReads(LyingProxy proxy, Action<RangeRequest> edit) => proxy.Edit<TxnRequest>(
        static _ => true,
        txn => txn.Success.Concat(txn.Failure).Select(static each => each.RequestRange).OfType<RangeRequest>()
            .ToList().ForEach(edit));

    private static void IncludeEqualValues(TxnRequest txn)
    {
        foreach (Compare each in txn.Compare.Where(static each =>
            each is { Target: Compare.Types.CompareTarget.Value, Result: Compare.Types.CompareResult.Less }))
        {
            each.Value = ByteString.CopyFrom([.. each.Value, 0]);
        }

        foreach (TxnRequest nested in txn.Success.Select(static each => each.RequestTxn).OfType<TxnRequest>())
        {
            IncludeEqualValues(nested);
        }
    }

    /// <summary>The put goes to a key that nobody reads, so it is acknowledged and changes nothing.</summary>
    private static void SkipEqualValues(LyingProxy proxy)
    {
        ConcurrentDictionary<(ByteString Key, ByteString Value), bool> written = [];
        proxy.Edit<PutRequest>(
            put => put is { IgnoreValue: false, Value.IsEmpty: true } && !written.TryAdd((put.Key, put.Value), true),
            static put => put.Key = ByteString.CopyFromUtf8("elsewhere"));
    }

    private static void ReplayLastWrite(LyingProxy proxy)
    {
        long newest = 0;
        proxy.Edit<WatchResponse>(
            static each => each.Events.Count > 0, each => newest = Math.Max(newest, each.Events[^1].Kv.ModRevision));
        proxy.Edit<PutResponse>(static _ => true, put => newest = Math.Max(newest, put.Header.Revision));
        Lies.EditWatches(proxy, static watch => watch.StartRevision == 0, watch => watch.StartRevision = newest);
    }

    /// <summary>A fifth of a second after a revocation, the key that had left that lease is deleted too.</summary>
    private static void SweepLate(LyingProxy proxy)
    {
        ConcurrentDictionary<long, ByteString> attached = [];
        ConcurrentDictionary<ByteString, long> sweptAt = [];
        proxy.Edit<TxnRequest>(
            static txn => txn.Success is [_, { RequestPut: { Lease: not 0 } put }] && Lies.IsLeased(put.Key),
            txn => attached[txn.Success[1].RequestPut.Lease] = txn.Success[1].RequestPut.Key);
        proxy.Edit<LeaseRevokeRequest>(
            each => attached.ContainsKey(each.ID), each => sweptAt[attached[each.ID]] = Environment.TickCount64 + 200);
        proxy.Edit<DeleteRangeRequest>(
            each => sweptAt.TryGetValue(each.Key, out long time) && time < Environment.TickCount64,
            static each => each.Key = ByteString.CopyFromUtf8("nowhere"));
    }

    /// <summary>Hands the lock to one who has waited for a second, or was waiting when another gave up.</summary>
    private static void GrantEarly(LyingProxy proxy, bool afterOneLeaves)
    {
        ConcurrentDictionary<long, TaskCompletionSource> waiters = [];
        proxy.Preempt<LockRequest>(async (wish, ended) =>
        {
            TaskCompletionSource woken = waiters[wish.Lease] = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await Task.Delay(TimeSpan.FromSeconds(1), ended);
            if (afterOneLeaves)
            {
                await using CancellationTokenRegistration leaving =
                    ended.Register(() => waiters.Values.ToList().ForEach(static each => each.TrySetResult()));
                await woken.Task;
            }

            return new LockResponse { Key = ByteString.CopyFromUtf8($"{wish.Name.ToStringUtf8()}/{wish.Lease:x}") };
        });
    }
}
