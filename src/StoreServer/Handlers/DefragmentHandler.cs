using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Starts a reclaim pass and responds at once: space is freed in the background, and no request is blocked. As in etcd,
/// the response has no header.
/// </summary>
internal static class DefragmentHandler
{
    public static RpcResult<DefragmentResponse> Respond(ServedStore store)
    {
        store.Engine.StartReclaim();
        return new DefragmentResponse();
    }
}
