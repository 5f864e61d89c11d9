using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.StoreServer.Access;

/// <summary>Passes only authorized requests to a handler.</summary>
internal sealed class ProtectedUnary(AccessGuard guard, AccessRule rule, IUnaryHandler handler) : IUnaryHandler
{
    public bool IsBrief => handler.IsBrief;

    public ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        guard.NeedsAuthorization(call)
            ? AuthorizeAsync(call, request, response)
            : handler.HandleAsync(call, request, response);

    private async ValueTask<RpcStatus> AuthorizeAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        var authorized = new AuthorizedCall(call);
        RpcStatus status = await guard.AuthorizeAsync(authorized, rule, request);
        if (!status.IsOK)
        {
            return status;
        }

        ValueTask<RpcStatus> handling = handler.HandleAsync(authorized, request, response);
        // The handler may release the request, whose buffer this method must not keep alive.
        request = default;
        return await handling;
    }
}
