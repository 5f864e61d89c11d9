using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Rpc.Traces;

namespace Keelson.StoreServer.Metrics;

/// <summary>A handler whose calls are recorded.</summary>
internal sealed class TracedUnary(CallTracer tracer, IUnaryHandler handler) : IUnaryHandler
{
    public bool IsBrief => handler.IsBrief;

    public ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        tracer.Begin(call) is { } span
            ? RecordAsync(span, handler.HandleAsync(call, request, response))
            : handler.HandleAsync(call, request, response);

    private async ValueTask<RpcStatus> RecordAsync(Span span, ValueTask<RpcStatus> response)
    {
        var code = StatusCode.Internal;
        try
        {
            RpcStatus status = await response;
            code = status.Code;
            return status;
        }
        finally
        {
            tracer.End(span, code);
        }
    }
}
