using System.Buffers;
using System.Numerics;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Objects.Tables;

/// <summary>
/// Converts JSON to protobuf by the tables of the types. An object that a server only passes on need not be created:
/// most of its bytes are strings, which are copied. Fields come in the order of the JSON, which protobuf allows.
/// </summary>
internal readonly struct MessageConversion(ProtoBuffer output)
{
    private const int MapKey = 1;
    private const int MapValue = 2;

    /// <summary>The only field in the message of a quantity or of raw JSON.</summary>
    private const int Content = 1;

    /// <summary>Writes the fields of the object that <paramref name="json"/> is positioned on.</summary>
    public void WriteFields(ref JsonObjectReader json, ConversionLayout layout)
    {
        ReadOnlySpan<ConversionField> fields = layout.Fields;
        var wrappers = new WrapperMessages(output);
        ulong seen = 0;
        int next = 0;
        bool isObject = json.BeginObject();
        while (isObject && json.NextProperty())
        {
            int index = layout.Find(json.Name, next);
            // A time that is stored as null is Go's zero time.
            if (index < 0 || (json.IsNull && fields[index].Type is not (FieldType.Time or FieldType.MicroTime)))
            {
                json.Skip();
                continue;
            }

            next = index + 1;
            seen |= 1UL << index;
            wrappers.MoveTo(fields[index].Wrappers);
            WriteField(ref json, fields[index]);
        }

        for (ulong missing = layout.AlwaysEncoded & ~seen; missing != 0; missing &= missing - 1)
        {
            ConversionField field = fields[BitOperations.TrailingZeroCount(missing)];
            wrappers.MoveTo(field.Wrappers);
            output.Write(field.Absent);
        }

        wrappers.MoveTo([]);
    }

    /// <summary>Writes one value, whatever the shape of its field.</summary>
    public void WriteValue(ref JsonObjectReader json, ConversionField field, int number)
    {
        switch (field.Type)
        {
            case FieldType.Object:
                int mark = output.BeginMessage(number);
                WriteFields(ref json, field.Object);
                output.EndMessage(mark);
                break;
            case FieldType.Text when json.TryGetPlainText(out ReadOnlySpan<byte> text):
                output.Message(number, text);
                break;
            case FieldType.Quantity when json.TryGetPlainText(out ReadOnlySpan<byte> text):
                WriteWrapped(number, text);
                break;
            case FieldType.Json when !json.IsNull:
                WriteWrapped(number, json.ReadRaw());
                break;
            default:
                WriteScalar(ref json, field.Type, number);
                break;
        }
    }

    private void WriteWrapped(int number, ReadOnlySpan<byte> content)
    {
        int mark = output.BeginMessage(number);
        output.Message(Content, content);
        output.EndMessage(mark);
    }

    private void WriteField(ref JsonObjectReader json, ConversionField field)
    {
        switch (field.Shape)
        {
            case FieldShape.List:
                bool isArray = json.BeginArray();
                while (isArray && json.NextElement())
                {
                    WriteValue(ref json, field, field.Number);
                }

                break;
            case FieldShape.Map:
                bool isObject = json.BeginObject();
                while (isObject && json.NextProperty())
                {
                    int mark = output.BeginMessage(field.Number);
                    output.Message(MapKey, json.Name);
                    WriteValue(ref json, field, MapValue);
                    output.EndMessage(mark);
                }

                break;
            default:
                WriteValue(ref json, field, field.Number);
                break;
        }
    }

    private void WriteScalar(ref JsonObjectReader json, FieldType type, int number)
    {
        switch (type)
        {
            case FieldType.Text:
                TextCodec.WriteProto(output, number, TextCodec.ReadJson(ref json));
                break;
            case FieldType.Bool:
                BoolCodec.WriteProto(output, number, BoolCodec.ReadJson(ref json));
                break;
            case FieldType.Int32:
                Int32Codec.WriteProto(output, number, Int32Codec.ReadJson(ref json));
                break;
            case FieldType.Int64:
                Int64Codec.WriteProto(output, number, Int64Codec.ReadJson(ref json));
                break;
            case FieldType.Double:
                DoubleCodec.WriteProto(output, number, DoubleCodec.ReadJson(ref json));
                break;
            case FieldType.Bytes:
                BytesCodec.WriteProto(output, number, BytesCodec.ReadJson(ref json));
                break;
            case FieldType.Time:
                TimeCodec.WriteProto(output, number, TimeCodec.ReadJson(ref json));
                break;
            case FieldType.MicroTime:
                MicroTimeCodec.WriteProto(output, number, MicroTimeCodec.ReadJson(ref json));
                break;
            case FieldType.Quantity:
                QuantityCodec.WriteProto(output, number, QuantityCodec.ReadJson(ref json));
                break;
            case FieldType.IntOrString:
                IntOrStringCodec.WriteProto(output, number, IntOrStringCodec.ReadJson(ref json));
                break;
            case FieldType.Strings:
                StringsCodec.WriteProto(output, number, StringsCodec.ReadJson(ref json));
                break;
            case FieldType.Json:
                RawJsonCodec.WriteProto(output, number, RawJsonCodec.ReadJson(ref json));
                break;
            default:
                throw new InvalidOperationException($"expected a scalar, found {type}");
        }
    }
}
