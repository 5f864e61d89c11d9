using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd.Messages;

namespace Keelson.Etcd.Client;

/// <summary>Creates gRPC method definitions for protobuf message classes.</summary>
public static class MessageMethod
{
    /// <param name="type">Unary, or one of the kinds of streaming.</param>
    /// <param name="path">The path of the method, such as <c>/etcdserverpb.KV/Range</c>.</param>
    /// <param name="parser">The parser of the responses.</param>
    public static Method<TRequest, TResponse> Create<TRequest, TResponse>(
        MethodType type, string path, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        int slash = path.LastIndexOf('/');
        return new Method<TRequest, TResponse>(
            type, path[1..slash], path[(slash + 1)..], CreateWriter<TRequest>(), new Marshaller<TResponse>(
                static (_, _) => throw new NotSupportedException(),
                context => parser.ParseFrom(context.PayloadAsReadOnlySequence())));
    }

    internal static Marshaller<TRequest> CreateWriter<TRequest>()
        where TRequest : class, IMessage =>
        new(MessagePayload.Write, static _ => throw new NotSupportedException());
}
