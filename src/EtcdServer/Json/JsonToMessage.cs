using System.Text;
using System.Text.Json;
using Keelson.Base.Codec;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Type;

namespace Keelson.EtcdServer.Json;

/// <summary>
/// Encodes a message from its JSON form (protobuf's "JSON Mapping"): 64-bit numbers may be strings, bytes are base64,
/// and unknown fields are ignored. A field that is there twice is refused, and so are two members of a oneof: one of
/// them would be lost.
/// </summary>
internal static class JsonToMessage
{
    /// <summary>Used in place of a field number for the oneof: no message of etcd's calls has more than one.</summary>
    private const int OneOf = 0;

    /// <exception cref="FormatException">A value does not suit its field.</exception>
    public static void Write(JsonElement value, MessageSchema schema, ProtoBuffer message)
    {
        if (value.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException($"expected an object, found {Shorten(value)}");
        }

        var set = new HashSet<int>();
        foreach (JsonProperty property in value.EnumerateObject())
        {
            if (schema.Find(property.Name) is not { } field)
            {
                continue;
            }

            if (!set.Add(field.Number))
            {
                throw new FormatException($"duplicate field {property.Name}");
            }

            if (property.Value.ValueKind == JsonValueKind.Null)
            {
                continue;
            }

            if (field.HasPresence && !set.Add(OneOf))
            {
                throw new FormatException($"{property.Name} conflicts with another field of the same oneof");
            }

            WriteField(property.Value, field, message);
        }
    }

    private static void WriteField(JsonElement value, MessageField field, ProtoBuffer message)
    {
        if (!field.IsRepeated)
        {
            WriteValue(value, field, message);
            return;
        }

        if (value.ValueKind != JsonValueKind.Array)
        {
            throw Mismatch(value, field, "a list");
        }

        foreach (JsonElement element in value.EnumerateArray())
        {
            WriteValue(element, field, message);
        }
    }

    private static void WriteValue(JsonElement value, MessageField field, ProtoBuffer message)
    {
        switch (field.Type)
        {
            case FieldType.Enum when value.ValueKind == JsonValueKind.String && field.Enum!.NumberOf(value) is null:
                // Unknown names are ignored like unknown fields (protojson, DiscardUnknown).
                break;
            case FieldType.Message:
                int mark = message.BeginMessage(field.Number);
                Write(value, field.Message!, message);
                message.EndMessage(mark);
                break;
            case FieldType.String when value.ValueKind == JsonValueKind.String:
                message.Message(field.Number, Encoding.UTF8.GetBytes(value.GetString()!));
                break;
            case FieldType.Bytes when value.ValueKind == JsonValueKind.String:
                message.Message(field.Number, ReadBytes(value, field));
                break;
            case FieldType.String or FieldType.Bytes:
                throw Mismatch(value, field, "a string");
            default:
                // Zero is written too: in a oneof it says which member is set.
                message.Varint(field.Number, ReadNumber(value, field));
                break;
        }
    }

    /// <summary>Base64 with either alphabet, with or without padding.</summary>
    private static byte[] ReadBytes(JsonElement value, MessageField field)
    {
        string text = value.GetString()!.TrimEnd('=').Replace('-', '+').Replace('_', '/');
        var bytes = new byte[text.Length * 3 / 4];
        string padded = text.PadRight((text.Length + 3) & -4, '=');
        return Convert.TryFromBase64String(padded, bytes, out int length) && length == bytes.Length
            ? bytes
            : throw Mismatch(value, field, "base64");
    }

    private static ulong ReadNumber(JsonElement value, MessageField field) => field.Type switch
    {
        FieldType.Bool => value.ValueKind switch
        {
            JsonValueKind.True => 1,
            JsonValueKind.False => 0,
            _ => throw Mismatch(value, field, "true or false"),
        },
        FieldType.Enum when value.ValueKind == JsonValueKind.String =>
            unchecked((ulong)field.Enum!.NumberOf(value)!.Value),
        FieldType.Enum or FieldType.Int32 =>
            unchecked((ulong)(long)ReadInteger(value, field, int.MinValue, int.MaxValue)),
        FieldType.Int64 => unchecked((ulong)(long)ReadInteger(value, field, long.MinValue, long.MaxValue)),
        FieldType.Uint32 => (ulong)ReadInteger(value, field, 0, uint.MaxValue),
        FieldType.Uint64 => (ulong)ReadInteger(value, field, 0, ulong.MaxValue),
        _ => throw new NotSupportedException($"no call has a field of type {field.Type}"),
    };

    /// <summary>
    /// A whole number, also one with an exponent or a fraction of zero, and each of them as a string.
    /// </summary>
    private static decimal ReadInteger(JsonElement value, MessageField field, decimal min, decimal max)
    {
        string? text = value.ValueKind switch
        {
            JsonValueKind.String => value.GetString(),
            JsonValueKind.Number => value.GetRawText(),
            _ => null,
        };
        const NumberStyles Styles =
            NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        return decimal.TryParse(text, Styles, CultureInfo.InvariantCulture, out decimal number)
            && number >= min && number <= max && decimal.IsInteger(number)
            ? number
            : throw Mismatch(value, field, "a whole number in range");
    }

    private static FormatException Mismatch(JsonElement value, MessageField field, string expected) =>
        new($"invalid value for field {field.Name}: expected {expected}, found {Shorten(value)}");

    private static string Shorten(JsonElement value)
    {
        const int LengthMax = 64;
        string text = value.GetRawText();
        return text.Length <= LengthMax ? text : $"{text[..LengthMax]}…";
    }
}
