using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Rpc.Traces;

namespace Keelson.StoreServer.Metrics;

/// <summary>Traces a stream with one span, from the first message to the end.</summary>
internal sealed class TracedStream(CallTracer tracer, IStreamHandler handler) : IStreamHandler
{
    public bool IsBrief => handler.IsBrief;

    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        Span? span = tracer.Begin(call);
        var code = StatusCode.Internal;
        try
        {
            RpcStatus status = await handler.HandleAsync(call, requests, responses);
            code = status.Code;
            return status;
        }
        finally
        {
            if (span is not null)
            {
                tracer.End(span, code);
            }
        }
    }
}
