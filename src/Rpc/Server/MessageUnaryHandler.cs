using Google.Protobuf;
using Keelson.Rpc.Framing;

namespace Keelson.Rpc.Server;

/// <summary>Handles a unary call with message objects, for calls that need not be fast.</summary>
public sealed class MessageUnaryHandler<TRequest, TResponse> : IUnaryHandler
    where TRequest : class, IMessage<TRequest>
    where TResponse : class, IMessage<TResponse>
{
    private readonly MessageParser<TRequest> _parser;
    private readonly Func<RpcCall, TRequest, ValueTask<RpcResult<TResponse>>> _response;

    public MessageUnaryHandler(
        MessageParser<TRequest> parser, Func<RpcCall, TRequest, ValueTask<RpcResult<TResponse>>> answer)
    {
        _parser = parser;
        _response = answer;
    }

    public async ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        if (!ProtobufSerializer.TryParse(_parser, request.Span, out TRequest? message))
        {
            return RpcStatus.MalformedRequest;
        }

        // The handler may release the request, whose buffer this method must not keep alive.
        request = default;
        RpcResult<TResponse> result = await _response(call, message);
        if (result.IsOK)
        {
            ProtobufSerializer.Write(result.Value, response);
        }

        return result.Status;
    }
}
