using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.StoreServer.Access;

/// <summary>Passes only authorized requests to a handler.</summary>
internal sealed class ProtectedUnary(AccessGuard guard, AccessRule rule, IUnaryHandler handler) : IUnaryHandler
{
    public bool IsBrief => handler.IsBrief;

    public ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        guard.Judges(call) ? JudgeAsync(call, request, response) : handler.HandleAsync(call, request, response);

    private async ValueTask<RpcStatus> JudgeAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        var judged = new JudgedCall(call);
        RpcStatus status = await guard.JudgeAsync(judged, rule, request);
        return status.IsOK ? await handler.HandleAsync(judged, request, response) : status;
    }
}
