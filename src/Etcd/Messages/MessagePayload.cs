using Google.Protobuf;
using Grpc.Core;

namespace Keelson.Etcd.Messages;

/// <summary>Writes a protobuf message as the payload of a gRPC call.</summary>
internal static class MessagePayload
{
    public static void Write(IMessage message, SerializationContext context)
    {
        context.SetPayloadLength(message.CalculateSize());
        message.WriteTo(context.GetBufferWriter());
        context.Complete();
    }
}
