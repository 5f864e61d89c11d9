using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.StoreServer.Access;

/// <summary>
/// Authorizes a stream, either as a whole before it begins or request by request. A stream that was opened before
/// authentication was enabled ends with its next request, because the store refuses it.
/// </summary>
internal sealed class ProtectedStream(AccessGuard guard, AccessRule rule, IStreamHandler handler) : IStreamHandler
{
    public bool IsBrief => handler.IsBrief;

    public ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses) =>
        !guard.NeedsAuthorization(call) ? handler.HandleAsync(call, requests, responses)
        : rule.IsForMessages ? AuthorizeMessagesAsync(new AuthorizedCall(call), requests, responses)
        : AuthorizeAsync(new AuthorizedCall(call), requests, responses);

    private async ValueTask<RpcStatus> AuthorizeAsync(
        AuthorizedCall call, IMessageReader requests, IMessageWriter responses)
    {
        RpcStatus status = await guard.AuthorizeAsync(call, rule, default);
        return status.IsOK ? await handler.HandleAsync(call, requests, responses) : status;
    }

    private async ValueTask<RpcStatus> AuthorizeMessagesAsync(
        AuthorizedCall call, IMessageReader requests, IMessageWriter responses)
    {
        var authorized = new AuthorizedRequests(guard, rule, call, requests);
        RpcStatus end = await handler.HandleAsync(call, authorized, responses);
        return authorized.Refusal.IsOK ? end : authorized.Refusal;
    }
}
