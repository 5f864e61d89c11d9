using System.Collections.Concurrent;
using Google.Protobuf;
using Keelson.Etcd;

namespace Keelson.Chaos.Tests;

/// <summary>The errors that a <see cref="LyingProxy"/> plants in a store.</summary>
internal static class Lies
{
    public static Dictionary<string, Action<LyingProxy>> All { get; } = new()
    {
        ["cached reads"] = static proxy =>
        {
            RangeResponse? first = null;
            proxy.Replace<RangeResponse>(list => [list.Kvs.Count > 3 && IsTraffic(list) ? first ??= list : list]);
        },
        ["cached leased keys"] = static proxy =>
        {
            // Only a few reads, so that the leases are seen to end and the run need not wait.
            int reads = 0;
            CacheLeasedKeys(proxy, _ => Interlocked.Increment(ref reads) <= 20);
        },
        ["cached revoked keys"] = static proxy =>
        {
            ConcurrentDictionary<string, bool> revoked = [];
            proxy.Edit<LeaseRevokeRequest>(static _ => true, each => revoked[$"/lease/{each.ID:x}/c"] = true);
            CacheLeasedKeys(proxy, key => revoked.Keys.Any(end => key.EndsWith(end, StringComparison.Ordinal)));
        },
        ["wrong values"] = static proxy =>
            proxy.Edit<RangeResponse>(IsTraffic, static read => read.Kvs[0].Value = ByteString.Empty),
        ["ignored conditions"] = static proxy =>
            proxy.Edit<TxnRequest>(static _ => true, static txn => txn.Compare.Clear()),
        ["half transactions"] = static proxy => proxy.Edit<TxnRequest>(
            static txn => txn is { Compare: [], Success: [{ RequestPut.PrevKv: false }, { RequestPut: { } last }] }
                && last.Key.Span.IndexOf("/own/"u8) > 0,
            static txn => txn.Success[0].RequestPut.Key = ByteString.CopyFromUtf8("elsewhere")),
        ["repeated events"] = static proxy =>
            proxy.Replace<WatchResponse>(static each => each.Events.Count > 0 ? [each, each] : [each]),
        ["reversed events"] = static proxy => proxy.Replace<WatchResponse>(static each =>
            WithEvents(each, [.. each.Events.Reverse()])),
        ["dropped events"] = static proxy => proxy.Replace<WatchResponse>(
            static each => each.Events is [{ Type: Event.Types.EventType.Delete }, ..] ? [] : [each]),
        ["silent watches"] = static proxy => proxy.Replace<WatchResponse>(static each => each.Created ? [each] : []),
        ["foreign events"] = static proxy => proxy.Edit<WatchResponse>(
            static each => each.Events.Count > 0,
            static each => each.Events[0].Kv.Key = each.Events[0].Kv.Value = ByteString.CopyFromUtf8("private")),
        ["early progress"] = static proxy => proxy.Edit<WatchResponse>(
            static each => each is { Created: false, Events.Count: 0 }, static each => each.Header.Revision += 20),
        ["short leases"] = static proxy =>
            proxy.Edit<LeaseGrantResponse>(static _ => true, static grant => grant.TTL = 60),
        ["ignored renewals"] = static proxy =>
        {
            proxy.Edit<LeaseKeepAliveRequest>(static _ => true, static renewal => renewal.ID = 1);
            proxy.Edit<LeaseKeepAliveResponse>(static _ => true, static renewal => renewal.TTL = 2);
        },
        ["endless leases"] = static proxy =>
        {
            proxy.Edit<LeaseGrantRequest>(static each => each.TTL == 2, static each => each.TTL = 99);
            proxy.Edit<LeaseGrantResponse>(static each => each.TTL == 99, static each => each.TTL = 2);
        },
        ["a lock for each"] = static proxy => proxy.Edit<LockRequest>(
            static _ => true,
            static wish => wish.Name = ByteString.CopyFromUtf8($"{wish.Name.ToStringUtf8()}/{wish.Lease}")),
        ["greater or equal"] = static proxy => EditComparisons(proxy, static each =>
        {
            // It adds equality to both strict operators.
            int shift = each.Result switch
            {
                Compare.Types.CompareResult.Greater => -1,
                Compare.Types.CompareResult.Less => 1,
                _ => 0,
            };
            if (each.HasVersion)
            {
                each.Version += shift;
            }
            else if (each.HasCreateRevision)
            {
                each.CreateRevision += shift;
            }
        }),
        ["values compared with nothing"] = static proxy => EditComparisons(proxy, static each =>
        {
            if (each.Target == Compare.Types.CompareTarget.Value)
            {
                each.Value = ByteString.Empty;
            }
        }),
        ["wrong else writes"] = static proxy => proxy.Edit<TxnRequest>(
            static txn => txn.Failure is [{ RequestPut: not null }, { RequestRange: not null }],
            static txn => txn.Failure[0].RequestPut.Value = ByteString.Empty),
        ["no else responses"] = static proxy =>
            proxy.Edit<TxnResponse>(static txn => !txn.Succeeded, static txn => txn.Responses.Clear()),
        ["impossible transactions"] = static proxy => proxy.Edit<TxnRequest>(
            static txn => txn.Success is [{ RequestPut: { } first }, { RequestPut: { } second }]
                && (second.IgnoreLease || first.Key == second.Key),
            static txn => txn.Success[1].RequestPut = new() { Key = ByteString.CopyFromUtf8("elsewhere") }),
        ["unsorted lists"] = static proxy =>
            proxy.Edit<RangeRequest>(static _ => true, static list => (list.SortOrder, list.SortTarget) = (0, 0)),
        ["miscounted deletions"] = static proxy =>
            proxy.Edit<DeleteRangeResponse>(static each => each.Deleted > 0, static each => each.Deleted++),
        ["silent lease ends"] = static proxy => DropEvents(
            proxy, static change => change.Type == Event.Types.EventType.Delete && IsLeased(change.Kv.Key)),
        ["silent leased keys"] = static proxy => DropEvents(proxy, static change => IsLeased(change.Kv.Key)),
        ["hidden locks"] = static proxy => proxy.Replace<RangeResponse>(static list =>
            list.Kvs is [var one] && one.Key.Span.IndexOf("/lock/"u8) > 0 ? [new() { Header = list.Header }] : [list]),
        ["silent locks"] = static proxy =>
            DropEvents(proxy, static change => change.Kv.Key.Span.IndexOf("/lock/"u8) > 0),
        ["silent single keys"] = static proxy => EditWatches(
            proxy,
            static watch => watch.RangeEnd.IsEmpty,
            static watch => watch.Key = ByteString.CopyFromUtf8("nowhere")),
        ["now is the past"] = static proxy =>
            EditWatches(proxy, static watch => watch.StartRevision == 0, static watch => watch.StartRevision = 1),
        ["ignored filters"] = static proxy =>
            EditWatches(proxy, static _ => true, static watch => watch.Filters.Clear()),
        ["one ID for all"] = static proxy =>
            proxy.Edit<WatchResponse>(static each => each.Created, static each => each.WatchId = 0),
        ["stray events"] = static proxy => proxy.Replace<WatchResponse>(
            static each => each.Events.Count > 0 ? [each, new(each) { WatchId = 999 }] : [each]),
        ["ignored cancellations"] = static proxy =>
            proxy.Replace<WatchRequest>(static each => each.CancelRequest is null ? [each] : []),
        ["unasked cancellations"] = static proxy => EndSecondWatches(proxy, static _ => 0),
        ["false compactions"] = static proxy => EndSecondWatches(proxy, static each => each.Header.Revision + 1),
        ["leases of one length"] = static proxy =>
        {
            ConcurrentDictionary<long, long> asked = [];
            proxy.Edit<LeaseGrantRequest>(
                static each => each.TTL is 3 or 4, each => (asked[each.ID], each.TTL) = (each.TTL, 2));
            proxy.Edit<LeaseGrantResponse>(each => asked.ContainsKey(each.ID), each => each.TTL = asked[each.ID]);
            proxy.Fail<LeaseKeepAliveRequest>(Grpc.Core.StatusCode.Unavailable);
        },
        ["half leases"] = static proxy => proxy.Edit<PutRequest>(
            static put => IsLeased(put.Key) && put.Key.Span.EndsWith("/a"u8), static put => put.Lease = 0),
        ["clinging leases"] = static proxy => proxy.Edit<PutRequest>(
            static put => IsLeased(put.Key) && put.Key.Span.EndsWith("/c"u8),
            static put => (put.Lease, put.IgnoreLease) = (0, true)),
        ["leases without keys"] = static proxy =>
            proxy.Edit<LeaseTimeToLiveResponse>(static _ => true, static told => told.Keys.Clear()),
        ["time stands still"] = static proxy =>
            proxy.Edit<LeaseTimeToLiveResponse>(static _ => true, static told => told.TTL = told.GrantedTTL),
        ["refused renewals"] = static proxy =>
            proxy.Edit<LeaseKeepAliveResponse>(static _ => true, static renewal => renewal.TTL = 0),
        ["undead leases"] = static proxy =>
            proxy.Edit<LeaseKeepAliveResponse>(static renewal => renewal.TTL == 0, static renewal => renewal.TTL = 1),
        ["second grants"] = static proxy =>
        {
            ConcurrentDictionary<long, bool> granted = [];
            proxy.Edit<LeaseGrantRequest>(grant => !granted.TryAdd(grant.ID, true), static grant => grant.ID = 0);
        },
    };

    public static bool IsTraffic(RangeResponse read) =>
        read.Kvs.Count > 0 && read.Kvs.All(static each => each.Key.Span.IndexOf("/k/"u8) > 0);

    public static bool IsLeased(ByteString key) => key.Span.IndexOf("/lease/"u8) > 0;

    /// <summary>Repeats the first list of a lease's keys. The last key, which outlives the lease, names it.</summary>
    private static void CacheLeasedKeys(LyingProxy proxy, Func<string, bool> when)
    {
        ConcurrentDictionary<ByteString, RangeResponse> first = [];
        proxy.Replace<RangeResponse>(list => list.Kvs is [.., { Key: var key }] && IsLeased(key)
            && first.GetOrAdd(key, list) is var cached && when(key.ToStringUtf8()) ? [cached] : [list]);
    }

    private static void EditComparisons(LyingProxy proxy, Action<Compare> edit) =>
        proxy.Edit<TxnRequest>(static _ => true, txn => txn.Compare.ToList().ForEach(edit));

    public static void EditWatches(
        LyingProxy proxy, Func<WatchCreateRequest, bool> when, Action<WatchCreateRequest> edit) =>
        proxy.Edit<WatchRequest>(
            each => each.CreateRequest is { } watch && when(watch), each => edit(each.CreateRequest));

    private static void EndSecondWatches(LyingProxy proxy, Func<WatchResponse, long> compacted) =>
        proxy.Replace<WatchResponse>(each => each is { WatchId: 1, Events.Count: > 0 }
            ? [new() { Header = each.Header, WatchId = 1, Canceled = true, CompactRevision = compacted(each) }]
            : [each]);

    public static void DropEvents(LyingProxy proxy, Func<Event, bool> isDropped) =>
        proxy.Replace<WatchResponse>(each => WithEvents(each, [.. each.Events.Where(change => !isDropped(change))]));

    public static WatchResponse[] WithEvents(WatchResponse response, Event[] events)
    {
        bool isEmptied = response.Events.Count > 0 && events.Length == 0;
        response.Events.Clear();
        response.Events.Add(events);
        return isEmptied ? [] : [response];
    }
}
