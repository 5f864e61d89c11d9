using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Codecs;

/// <summary>A quantity is a string in both formats; in JSON it can also be a number.</summary>
internal static class QuantityCodec
{
    private const int TextField = 1;

    public static Quantity ReadJson(ref JsonObjectReader json)
    {
        if (json.IsNull)
        {
            return default;
        }

        return QuantityText.TryParse(json.TextOrNumber().AsSpan().Trim(), out Quantity value, out string error)
            ? value
            : throw new ObjectFormatException(error, json.Offset);
    }

    public static void WriteJson(JsonWriter json, Quantity value) => json.Text(value.ToString());

    public static Quantity ReadProto(ref ProtoObjectReader proto)
    {
        ProtoObjectReader message = proto.Message();
        string text = "0";
        while (message.Next())
        {
            if (message.Field == TextField)
            {
                text = message.Text();
            }
            else
            {
                message.Skip();
            }
        }

        return text.Length == 0 ? default
            : QuantityText.TryParse(text, out Quantity value, out string error) ? value
            : throw new ObjectFormatException(error);
    }

    public static void WriteProto(ProtoBuffer proto, int field, Quantity value)
    {
        int mark = proto.BeginMessage(field);
        proto.Text(TextField, value.ToString());
        proto.EndMessage(mark);
    }

    /// <summary>With the format that its text shows: 1000 in binary format is written as 1k.</summary>
    public static Quantity Normalize(Quantity value) =>
        value.Format != QuantityFormat.DecimalSI && QuantityText.TryParse(value.ToString(), out Quantity read, out _)
            ? read
            : value;
}
