using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Removes a member for ever; it stops by itself.</summary>
internal static class MemberRemoveHandler
{
    public static async ValueTask<RpcResult<MemberRemoveResponse>> RespondAsync(
        ServedStore store, RpcCall call, MemberRemoveRequest request)
    {
        RpcResult<MemberAddResponse> result = await store.Cluster.Service.ChangeAsync(
            PeerRequestKind.MemberRemove, request, call.CancellationToken);
        if (!result.IsOK)
        {
            return result.Status;
        }

        var response = new MemberRemoveResponse { Header = store.ClusterHeader() };
        response.Members.AddRange(result.Value.Members);
        return response;
    }
}
