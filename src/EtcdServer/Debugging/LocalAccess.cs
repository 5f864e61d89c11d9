using Keelson.EtcdServer.Gateway;
using Keelson.Rpc;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.Debugging;

/// <summary>
/// Who may inspect and change the process itself: everybody while authentication is disabled, otherwise only root, with
/// a token as for the JSON gateway.
/// </summary>
internal static class LocalAccess
{
    public static async Task<RpcStatus> AuthorizeAsync(ServedStore store, HttpContext context)
    {
        if (!store.Access.IsEnabled)
        {
            return RpcStatus.OK;
        }

        using var call = new GatewayCall(context, context.Request.Path.Value ?? "");
        return await store.Access.AuthorizeAsync(new AuthorizedCall(call), AccessRules.LocalSettings, default);
    }
}
