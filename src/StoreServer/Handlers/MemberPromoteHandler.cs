using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Promotes a learner that has caught up to a voter.</summary>
internal static class MemberPromoteHandler
{
    public static async ValueTask<RpcResult<MemberPromoteResponse>> RespondAsync(
        ServedStore store, RpcCall call, MemberPromoteRequest request)
    {
        RpcResult<MemberAddResponse> result = await store.Cluster.Service.ChangeAsync(
            PeerRequestKind.MemberPromote, request, call.CancellationToken);
        if (!result.IsOK)
        {
            store.Metrics.LearnerRefused(result.Status.Message ?? "");
            return result.Status;
        }

        store.Metrics.LearnerPromoted();
        var response = new MemberPromoteResponse { Header = store.ClusterHeader() };
        response.Members.AddRange(result.Value.Members);
        return response;
    }
}
