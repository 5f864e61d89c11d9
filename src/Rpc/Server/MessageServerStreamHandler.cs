using Google.Protobuf;
using Keelson.Rpc.Framing;

namespace Keelson.Rpc.Server;

/// <summary>Handles a server-streaming call with message objects: one request and any number of responses.</summary>
public sealed class MessageServerStreamHandler<TRequest> : IStreamHandler
    where TRequest : class, IMessage<TRequest>
{
    private readonly MessageParser<TRequest> _parser;
    private readonly Func<RpcCall, TRequest, IMessageWriter, ValueTask<RpcStatus>> _response;

    public MessageServerStreamHandler(
        MessageParser<TRequest> parser, Func<RpcCall, TRequest, IMessageWriter, ValueTask<RpcStatus>> answer)
    {
        _parser = parser;
        _response = answer;
    }

    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        (RpcStatus status, TRequest? request) = await requests.ReadAsync(_parser);
        if (!status.IsOK)
        {
            return status;
        }

        return request is null ? FrameErrors.UnexpectedEnd : await _response(call, request, responses);
    }
}
