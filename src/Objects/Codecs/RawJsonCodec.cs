using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Codecs;

/// <summary>
/// JSON that Kubernetes keeps unchanged: RawExtension, FieldsV1 and JSON. In protobuf a message around the bytes.
/// </summary>
internal static class RawJsonCodec
{
    private const int RawField = 1;

    public static RawJson? ReadJson(ref JsonObjectReader json) => RawJson.Read(ref json);

    public static void WriteJson(JsonWriter json, RawJson? value) =>
        json.Raw(value is null ? "null"u8 : value.Utf8.Span);

    public static RawJson? ReadProto(ref ProtoObjectReader proto)
    {
        ProtoObjectReader message = proto.Message();
        RawJson? value = null;
        while (message.Next())
        {
            if (message.Field == RawField)
            {
                value = RawJson.Parse(message.Span());
            }
            else
            {
                message.Skip();
            }
        }

        return value;
    }

    public static void WriteProto(ProtoBuffer proto, int field, RawJson? value)
    {
        int mark = proto.BeginMessage(field);
        if (value is not null)
        {
            proto.Message(RawField, value.Utf8.Span);
        }

        proto.EndMessage(mark);
    }
}
