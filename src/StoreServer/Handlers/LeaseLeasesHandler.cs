using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Lists all leases, in order of expiry.</summary>
internal static class LeaseLeasesHandler
{
    public static RpcResult<LeaseLeasesResponse> Respond(ServedStore store, RpcCall call)
    {
        var response = new LeaseLeasesResponse();
        response.Leases.AddRange(store.Engine.ListLeases().Select(id => new LeaseStatus { ID = id.Value }));
        response.Header = store.MessageHeader();
        return store.MaySee(call) ? response : EtcdErrors.AuthRevisionOld;
    }
}
