using System.Buffers;
using Keelson.Objects.Protobuf;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// Completes protobuf documents from encoded messages, such as a list's items. <see cref="ObjectProtobuf"/> does the
/// same for single objects.
/// </summary>
internal static class ProtobufDocument
{
    private const int TypeMetaField = 1;
    private const int RawField = 2;
    private const int ContentEncodingField = 3;
    private const int ContentTypeField = 4;
    private const int ApiVersionField = 1;
    private const int KindField = 2;

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    public static void Write(PooledBuffer output, TypeMeta type, ReadOnlySpan<byte> message)
    {
        Begin(output, type, message.Length);
        output.Write(message);
        End(output);
    }

    /// <summary>Writes what precedes a message of the given length.</summary>
    public static void Begin(PooledBuffer output, TypeMeta type, long length)
    {
        var head = new ProtoBuffer();
        int mark = head.BeginMessage(TypeMetaField);
        head.Text(ApiVersionField, type.ApiVersion);
        head.Text(KindField, type.Kind);
        head.EndMessage(mark);
        var writer = new ProtoWriter(output.GetSpan(Magic.Length + head.Length + (2 * ProtoSize.VarintBytesMax)));
        writer.Raw(Magic);
        writer.Raw(head.Written);
        writer.Tag(RawField, WireType.Length);
        writer.Varint((ulong)length);
        output.Advance(writer.Position);
        head.Release();
    }

    /// <summary>Writes what follows the message.</summary>
    public static void End(PooledBuffer output)
    {
        var writer = new ProtoWriter(output.GetSpan(4 * ProtoSize.VarintBytesMax));
        writer.BeginMessage(ContentEncodingField, 0);
        writer.BeginMessage(ContentTypeField, 0);
        output.Advance(writer.Position);
    }
}
