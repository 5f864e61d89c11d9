using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd.Messages;

namespace Keelson.Etcd;

/// <summary>A unary method of etcd: its name, and how its request is encoded and its response decoded.</summary>
/// <typeparam name="TCommand">The type of the request.</typeparam>
/// <typeparam name="TReply">The type of the response.</typeparam>
internal sealed class EtcdMethod<TCommand, TReply>
    where TCommand : class
    where TReply : class
{
    public EtcdMethod(
        string service, string name, Func<TCommand, IMessage> toMessage, Func<ReadOnlyMemory<byte>, TReply> read)
    {
        ToMessage = toMessage;
        Read = read;
        Definition = new Method<TCommand, TReply>(
            MethodType.Unary,
            $"etcdserverpb.{service}",
            name,
            new Marshaller<TCommand>(
                (command, context) => MessagePayload.Write(toMessage(command), context),
                static _ => throw new NotSupportedException()),
            new Marshaller<TReply>(
                static (_, _) => throw new NotSupportedException(),
                context => read(context.PayloadAsNewBuffer())));
    }

    public Func<TCommand, IMessage> ToMessage { get; }

    /// <summary>
    /// Decodes a response. The result may contain slices of the message, so the message must not change afterwards.
    /// </summary>
    /// <exception cref="FormatException">The message is malformed.</exception>
    public Func<ReadOnlyMemory<byte>, TReply> Read { get; }

    /// <summary>True if the method only reads, so that it is safe to send a request twice.</summary>
    public bool IsRead { get; init; }

    public Method<TCommand, TReply> Definition { get; }
}
