using Keelson.Rpc.Server;

namespace Keelson.Rpc.Tests;

internal sealed class UnaryFunction(
    Func<RpcCall, ReadOnlyMemory<byte>, IBufferWriter<byte>, ValueTask<RpcStatus>> reply) : IUnaryHandler
{
    public bool IsBrief { get; init; }

    public ValueTask<RpcStatus> HandleAsync(RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        reply(call, request, response);
}
