using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Lists the members, from this member's current state or linearizably.</summary>
internal static class MemberListHandler
{
    public static async ValueTask<RpcResult<MemberListResponse>> RespondAsync(
        ServedStore store, MemberListRequest request)
    {
        StoreError error = request.Linearizable ? await store.ReadAsync() : StoreError.None;
        if (error != StoreError.None)
        {
            return ErrorStatus.Of(error);
        }

        try
        {
            var response = new MemberListResponse { Header = store.ClusterHeader() };
            response.Members.AddRange(MemberRoster.Read(store.Engine).Members);
            return response;
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }
    }
}
