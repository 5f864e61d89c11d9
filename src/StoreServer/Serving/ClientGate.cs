using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Rejects calls that this member cannot serve. Clients may require a leader with <c>hasleader: true</c>; their open
/// streams end after three election timeouts without one, because reopening them is expensive (etcd 3.5,
/// v3rpc/interceptor.go). While this member's state is corrupt, all data requests are rejected.
/// </summary>
internal sealed class ClientGate(
    MemberEngine member, ClientRequests requests, TimeSpan electionTimeout, TimeProvider time) : ICallGate
{
    private const string LeaderKey = "hasleader";
    private const int ElectionTimeoutsMax = 3;

    private readonly Lock _lock = new();
    private readonly HashSet<RpcCall> _streams = [];
    private int _electionTimeouts;

    public RpcStatus Enter(RpcRoute route, RpcCall call)
    {
        requests.Count(route, call);
        Replica replica = member.Replica;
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

        if (call.GetMetadata(LeaderKey) != "true")
        {
            return RpcStatus.OK;
        }

        if (!hasLeader)
        {
            return EtcdErrors.NoLeader;
        }

        lock (_lock)
        {
            _streams.Add(call);
        }

        return RpcStatus.OK;
    }

    public void Leave(RpcCall call)
    {
        lock (_lock)
        {
            _streams.Remove(call);
        }
    }

    /// <summary>Checks for a leader once per election timeout until the node stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(electionTimeout, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            _electionTimeouts = member.Replica.Status.Leader.Value == 0 ? _electionTimeouts + 1 : 0;
            if (_electionTimeouts == ElectionTimeoutsMax)
            {
                EndStreams();
            }
        }
    }

    /// <summary>Status requests are always allowed.</summary>
    private static bool IsDataCall(RpcRoute route) => route.Method == "Snapshot"
        || route.Service is "etcdserverpb.KV" or "etcdserverpb.Watch" or "etcdserverpb.Lease";

    private void EndStreams()
    {
        lock (_lock)
        {
            // A copy, because a cancelled call may remove itself from the set.
            foreach (RpcCall call in _streams.ToList())
            {
                call.Cancel(EtcdErrors.NoLeader);
            }
        }
    }
}
