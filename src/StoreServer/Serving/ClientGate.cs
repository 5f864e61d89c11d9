using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Rejects calls that this member cannot serve. Clients may require a leader with <c>hasleader: true</c>; their open
/// streams end after three election timeouts without one, because reopening them is expensive (etcd 3.5,
/// v3rpc/interceptor.go). While this member's state is corrupt or it has an outage, data requests are rejected.
/// </summary>
internal sealed class ClientGate(
    ServedStore store, ClientVersionMetrics requests, TimeSpan electionTimeout, TimeProvider time) : ICallGate
{
    private const string LeaderKey = "hasleader";
    private const string WatchService = "etcdserverpb.Watch";
    private const int ElectionTimeoutsMax = 3;

    private static readonly RpcStatus OnlyAView =
        new(StatusCode.PermissionDenied, "this store is a view of a backup, and can only be read");

    private static readonly RpcStatus OnlyAVote =
        new(StatusCode.PermissionDenied, "an arbiter takes no writes from clients: use the socket of a master");

    private readonly Lock _lock = new();
    private readonly HashSet<RpcCall> _streams = [];
    private readonly HashSet<RpcCall> _watches = [];
    private int _electionTimeouts;

    /// <summary>Null if the caller may change the store through this member.</summary>
    public static RpcStatus? FindWriteRefusal(ServedStore store, RpcCall call)
    {
        if (store.Options.IsReadOnly)
        {
            return OnlyAView;
        }

        return store.Options.RefusesClientWrites && call is not LocalCall { IsForClient: false } ? OnlyAVote : null;
    }

    public RpcStatus Enter(RpcRoute route, RpcCall call)
    {
        requests.Count(route, call);
        if (FindWriteRefusal(store, call) is { } refusal && !OnlyReads(route))
        {
            return refusal;
        }

        // Renewals have ways around a stalled or full disk: see LeaseRenewals.
        if (store.Outage is { } outage && IsDataCall(route)
            && !(route.Method == "LeaseKeepAlive" && (outage == Outages.Stalled || outage == Outages.Full)))
        {
            return outage;
        }

        Replica replica = store.Replica;
        bool hasLeader = replica.Status.Leader.Value != 0;
        // Unary calls need no checks while there is a leader.
        if (hasLeader && route.Stream is null)
        {
            return RpcStatus.OK;
        }

        if (replica.IsOutvoted && IsDataCall(route))
        {
            return EtcdErrors.Corrupt;
        }

        bool needsLeader = call.GetMetadata(LeaderKey) == "true";
        if (needsLeader && !hasLeader)
        {
            return EtcdErrors.NoLeader;
        }

        lock (_lock)
        {
            if (needsLeader)
            {
                _streams.Add(call);
            }

            if (route.Service == WatchService)
            {
                _watches.Add(call);
            }
        }

        return RpcStatus.OK;
    }

    public void Leave(RpcCall call)
    {
        lock (_lock)
        {
            _streams.Remove(call);
            _watches.Remove(call);
        }
    }

    public void EndWatches(RpcStatus reason) => End(_watches, reason);

    /// <summary>Checks for a leader once per election timeout until the node stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(electionTimeout, time.WithAlignedTicks());
        while (await timer.WaitForNextTickAsync(stopping))
        {
            _electionTimeouts = store.Replica.Status.Leader.Value == 0 ? _electionTimeouts + 1 : 0;
            if (_electionTimeouts == ElectionTimeoutsMax)
            {
                End(_streams, EtcdErrors.NoLeader);
            }
        }
    }

    /// <summary>A transaction's own handler refuses one that writes.</summary>
    private static bool OnlyReads(RpcRoute route) => route.Method
        is "Txn" or "Range" or "RangeStream" or "Watch" or "LeaseTimeToLive" or "LeaseLeases" or "MemberList"
        or "Status" or "Hash" or "HashKV" or "Snapshot" or "Check" or "Authenticate" or "AuthStatus" or "UserGet"
        or "UserList" or "RoleGet" or "RoleList";

    /// <summary>Status requests are always allowed.</summary>
    private static bool IsDataCall(RpcRoute route) => route.Method == "Snapshot"
        || route.Service is "etcdserverpb.KV" or WatchService or "etcdserverpb.Lease";

    private void End(HashSet<RpcCall> calls, RpcStatus reason)
    {
        lock (_lock)
        {
            // A copy, because a cancelled call may remove itself from the set.
            foreach (RpcCall call in calls.ToList())
            {
                call.Cancel(reason);
            }
        }
    }
}
