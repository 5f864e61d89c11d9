using System.Text.Json;
using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;
using Keelson.Objects.Tables;

namespace Keelson.Objects;

/// <summary>
/// Reads and writes objects as protobuf: a magic number of four bytes, then an envelope with the kind and the object's
/// own message (apimachinery, runtime/serializer/protobuf: Unknown).
/// </summary>
internal static class ObjectProtobuf
{
    private const int TypeMetaField = 1;
    private const int RawField = 2;
    private const int ContentEncodingField = 3;
    private const int ContentTypeField = 4;
    private const int ApiVersionField = 1;
    private const int KindField = 2;

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    public static bool IsProtobuf(ReadOnlySpan<byte> document) => document.StartsWith(Magic);

    /// <summary>Reads the envelope: returns the object's message and its kind.</summary>
    /// <exception cref="ObjectFormatException">The document has no valid envelope.</exception>
    public static ReadOnlySpan<byte> Open(ReadOnlySpan<byte> document, out TypeMeta type)
    {
        if (!IsProtobuf(document))
        {
            throw new ObjectFormatException("expected a document that begins with \"k8s\" and a zero byte");
        }

        type = new TypeMeta("", "");
        ReadOnlySpan<byte> message = default;
        var reader = new ProtoObjectReader(document[Magic.Length..]);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case TypeMetaField:
                    type = ReadType(reader.Message());
                    break;
                case RawField:
                    message = reader.Span();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return message;
    }

    /// <summary>Reads the message of an object.</summary>
    /// <exception cref="ObjectFormatException">The message is malformed.</exception>
    public static ApiDocument Read(KindDescription kind, ReadOnlySpan<byte> message) =>
        kind.ReadProto(new ProtoObjectReader(message));

    public static void Write(ProtoBuffer output, ApiDocument value)
    {
        Magic.CopyTo(output.GetSpan(Magic.Length));
        output.Advance(Magic.Length);
        int type = output.BeginMessage(TypeMetaField);
        output.Text(ApiVersionField, value.Kind.ApiVersion);
        output.Text(KindField, value.Kind.Name);
        output.EndMessage(type);
        int raw = output.BeginMessage(RawField);
        value.WriteFields(output);
        output.EndMessage(raw);
        output.Text(ContentEncodingField, "");
        output.Text(ContentTypeField, "");
    }

    /// <summary>Converts an object from JSON to its message, without creating it.</summary>
    /// <param name="output">Receives the message's fields.</param>
    /// <param name="kind">The object's kind.</param>
    /// <param name="json">As <see cref="ObjectJson.Write"/> writes it, or known to decode.</param>
    /// <param name="version">The resourceVersion, if the JSON lacks it.</param>
    /// <param name="recent">What earlier calls have converted; may be null.</param>
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    internal static void Convert(
        ProtoBuffer output, KindDescription kind, ReadOnlySpan<byte> json, long version = 0, RecentParts? recent = null)
    {
        if (kind.HasJsonByHand)
        {
            ApiDocument value = ObjectJson.Read(kind, json);
            if (version != 0)
            {
                ((KubernetesObject)value).Metadata.ResourceVersion = version.ToString(CultureInfo.InvariantCulture);
            }

            value.WriteFields(output);
            return;
        }

        Convert(output, kind.Table, json, version, recent);
    }

    /// <summary>Converts JSON to protobuf for a part of an object.</summary>
    internal static void Convert(
        ProtoBuffer output, TypeTable type, ReadOnlySpan<byte> json, long version = 0, RecentParts? recent = null)
    {
        try
        {
            MessageConversion.Write(output, type.Message, json, version, recent);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            throw new ObjectFormatException(exception.Message);
        }
    }

    private static TypeMeta ReadType(ProtoObjectReader message)
    {
        string apiVersion = "";
        string kind = "";
        while (message.Next())
        {
            switch (message.Field)
            {
                case ApiVersionField:
                    apiVersion = message.Text();
                    break;
                case KindField:
                    kind = message.Text();
                    break;
                default:
                    message.Skip();
                    break;
            }
        }

        return new TypeMeta(apiVersion, kind);
    }
}
