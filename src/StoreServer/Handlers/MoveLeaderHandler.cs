using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft;
using Keelson.Rpc;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Transfers leadership to another voter. Only the leader accepts the request, and responds when the other member leads
/// (etcd 3.5, v3_server.go: MoveLeader; server.go: moveLeader). As in etcd the response has no header.
/// </summary>
internal static class MoveLeaderHandler
{
    public static async ValueTask<RpcResult<MoveLeaderResponse>> RespondAsync(
        ServedStore store, MoveLeaderRequest request)
    {
        ReplicaStatus status = store.Replica.Status;
        if (status.Role != RaftRole.Leader)
        {
            return EtcdErrors.NotLeader;
        }

        var target = new MemberId(request.TargetID);
        if (!status.Configuration.Voters.Contains(target))
        {
            return EtcdErrors.BadLeaderTransferee;
        }

        bool moved = target == store.Identity.Member
            || await store.Replica.TransferLeadershipAsync(target, TimeProvider.System);
        return moved ? new MoveLeaderResponse() : EtcdErrors.LeaderTransferTimedOut;
    }
}
