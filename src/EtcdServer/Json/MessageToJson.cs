using System.Text.Json;
using Keelson.Base.Codec;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Type;

namespace Keelson.EtcdServer.Json;

/// <summary>
/// Writes an encoded message as JSON, as etcd's gateway does: names of the .proto file, 64-bit numbers as strings, no
/// values of zero. The values of a repeated field must follow each other, which all encoders do.
/// </summary>
public static class MessageToJson
{
    /// <summary>The encoded bytes between two flushes.</summary>
    internal const int PartBytes = 128 << 10;

    public static void Write(ReadOnlySpan<byte> message, MessageSchema schema, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        var reader = new ProtoReader(message);
        int list = 0;
        while (reader.Next())
        {
            if (schema.Find(reader.Field) is not { } field)
            {
                reader.Skip();
                continue;
            }

            SwitchList(ref list, field, json);
            WriteField(ref reader, field, json);
        }

        SwitchList(ref list, next: null, json);
        json.WriteEndObject();
        Invariant.Require(!reader.Malformed);
    }

    /// <summary>Like <see cref="Write"/>, for a message whose JSON should not be in memory all at once.</summary>
    internal static async ValueTask WriteInPartsAsync(
        ReadOnlyMemory<byte> message, MessageSchema schema, Utf8JsonWriter json, Func<ValueTask> flush)
    {
        json.WriteStartObject();
        int list = 0;
        int flushedAt = message.Length;
        while (!message.IsEmpty)
        {
            var reader = new ProtoReader(message.Span);
            Invariant.Require(reader.Next());
            ProtoReader value = reader;
            reader.Skip();
            Invariant.Require(!reader.Malformed);
            ReadOnlyMemory<byte> encoded = message[..reader.Position];
            message = message[reader.Position..];
            if (schema.Find(value.Field) is not { } field)
            {
                continue;
            }

            SwitchList(ref list, field, json);
            if (field.Type == FieldType.Message && encoded.Length > PartBytes)
            {
                WriteName(field, json);
                ReadOnlyMemory<byte> inner = encoded[^value.ReadBytes().Length..];
                await WriteInPartsAsync(inner, field.Message!, json, flush);
            }
            else
            {
                WriteField(ref value, field, json);
            }

            if (flushedAt - message.Length > PartBytes)
            {
                flushedAt = message.Length;
                await flush();
            }
        }

        SwitchList(ref list, next: null, json);
        json.WriteEndObject();
    }

    /// <param name="list">The number of the field whose array is open; 0 for none.</param>
    private static void SwitchList(ref int list, MessageField? next, Utf8JsonWriter json)
    {
        if (list != 0 && list != next?.Number)
        {
            json.WriteEndArray();
            list = 0;
        }

        if (next is { IsRepeated: true } && list == 0)
        {
            json.WriteStartArray(next.Name);
            list = next.Number;
        }
    }

    private static void WriteField(ref ProtoReader reader, MessageField field, Utf8JsonWriter json)
    {
        if (reader.WireType == WireType.Length)
        {
            WriteText(reader.ReadBytes(), field, json);
            return;
        }

        ulong value = reader.ReadUInt64();
        if (value == 0 && !field.IsRepeated && !field.HasPresence)
        {
            return;
        }

        WriteName(field, json);
        WriteNumber(value, field, json);
    }

    private static void WriteText(ReadOnlySpan<byte> value, MessageField field, Utf8JsonWriter json)
    {
        bool isMessage = field.Type == FieldType.Message;
        if (value.IsEmpty && !isMessage && !field.IsRepeated && !field.HasPresence)
        {
            return;
        }

        WriteName(field, json);
        if (isMessage)
        {
            Write(value, field.Message!, json);
        }
        else if (field.Type == FieldType.Bytes)
        {
            json.WriteBase64StringValue(value);
        }
        else
        {
            Invariant.Require(field.Type == FieldType.String);
            json.WriteStringValue(value);
        }
    }

    private static void WriteName(MessageField field, Utf8JsonWriter json)
    {
        if (!field.IsRepeated)
        {
            json.WritePropertyName(field.Name);
        }
    }

    private static void WriteNumber(ulong value, MessageField field, Utf8JsonWriter json)
    {
        switch (field.Type)
        {
            case FieldType.Bool:
                json.WriteBooleanValue(value != 0);
                break;
            case FieldType.Enum when field.Enum!.NameOf(unchecked((int)value)) is { } name:
                json.WriteStringValue(name);
                break;
            case FieldType.Enum or FieldType.Int32:
                json.WriteNumberValue(unchecked((int)value));
                break;
            case FieldType.Uint32:
                json.WriteNumberValue(unchecked((uint)value));
                break;
            case FieldType.Int64:
                json.WriteStringValue(unchecked((long)value).ToString(CultureInfo.InvariantCulture));
                break;
            default:
                Invariant.Require(field.Type == FieldType.Uint64);
                json.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
                break;
        }
    }
}
