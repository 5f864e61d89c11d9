using Keelson.Rpc.Server;

namespace Keelson.Rpc.Tests;

internal sealed class StreamFunction(
    Func<RpcCall, IMessageReader, IMessageWriter, ValueTask<RpcStatus>> response) : IStreamHandler
{
    public bool IsBrief { get; init; }

    public ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses) =>
        response(call, requests, responses);
}
