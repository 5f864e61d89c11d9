using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Adds a member that is to be started afterwards (etcd 3.5, v3rpc/member.go).</summary>
internal static class MemberAddHandler
{
    public static async ValueTask<RpcResult<MemberAddResponse>> RespondAsync(
        ServedStore store, RpcCall call, MemberAddRequest request)
    {
        RpcResult<MemberAddResponse> result = await store.Cluster.Service.ChangeAsync(
            PeerRequestKind.MemberAdd, request, call.CancellationToken);
        if (result.IsOK)
        {
            result.Value.Header = store.ClusterHeader();
        }

        return result;
    }
}
