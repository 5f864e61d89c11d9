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
        !guard.Judges(call) ? handler.HandleAsync(call, requests, responses)
        : rule.IsForMessages ? JudgeMessagesAsync(new JudgedCall(call), requests, responses)
        : JudgeAsync(new JudgedCall(call), requests, responses);

    private async ValueTask<RpcStatus> JudgeAsync(JudgedCall call, IMessageReader requests, IMessageWriter responses)
    {
        RpcStatus status = await guard.JudgeAsync(call, rule, default);
        return status.IsOK ? await handler.HandleAsync(call, requests, responses) : status;
    }

    private async ValueTask<RpcStatus> JudgeMessagesAsync(
        JudgedCall call, IMessageReader requests, IMessageWriter responses)
    {
        var judged = new JudgedRequests(guard, rule, call, requests);
        RpcStatus end = await handler.HandleAsync(call, judged, responses);
        return judged.Refusal.IsOK ? end : judged.Refusal;
    }
}
