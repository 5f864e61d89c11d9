using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Changes a member's peer URLs.</summary>
internal static class MemberUpdateHandler
{
    public static async ValueTask<RpcResult<MemberUpdateResponse>> RespondAsync(
        ServedStore store, RpcCall call, MemberUpdateRequest request)
    {
        RpcResult<MemberAddResponse> result = await store.Cluster.Service.ChangeAsync(
            PeerRequestKind.MemberUpdate, request, call.CancellationToken);
        if (!result.IsOK)
        {
            return result.Status;
        }

        var response = new MemberUpdateResponse { Header = store.ClusterHeader() };
        response.Members.AddRange(result.Value.Members);
        return response;
    }
}
