using System.Buffers.Text;
using System.Numerics;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Tables;

/// <summary>
/// Converts JSON to protobuf by the tables of the types. An object that a server only passes on need not be created:
/// most of its bytes are strings, which are copied. Fields come in the order of the JSON, which protobuf allows.
/// </summary>
/// <remarks>The JSON must be known to decode as its type.</remarks>
internal ref struct MessageConversion
{
    private const int MapKey = 1;
    private const int MapValue = 2;
    private const int Seconds = 1;
    private const int Nanoseconds = 2;

    /// <summary>The only field in the message of a quantity or of raw JSON.</summary>
    private const int Content = 1;

    private readonly RecentParts? _recent;
    private JsonScanner _json;
    private MessageWriter _output;

    /// <summary>The resourceVersion that is still to be written; 0 for none.</summary>
    private long _version;

    private MessageConversion(ProtoBuffer output, ReadOnlySpan<byte> json, RecentParts? recent = null)
    {
        _recent = recent;
        _json = new JsonScanner(json);
        _output = new MessageWriter(output);
    }

    /// <summary>Writes the fields of an object.</summary>
    /// <param name="version">A resourceVersion for the metadata, which must be the first field; 0 for none.</param>
    /// <param name="recent">Saves work, and does not change the result; may be null.</param>
    public static void Write(
        ProtoBuffer output, ConversionLayout layout, ReadOnlySpan<byte> json, long version, RecentParts? recent)
    {
        var conversion = new MessageConversion(output, json, recent) { _version = version };
        conversion.WriteFields(layout, seen: 0, place: unchecked((uint)layout.GetHashCode()));
        conversion._output.Commit();
    }

    /// <summary>Writes a field that has no value.</summary>
    public static void WriteNull(ProtoBuffer output, ConversionField field)
    {
        var conversion = new MessageConversion(output, "null"u8);
        conversion.WriteValue(field, field.Number, place: 0);
        conversion._output.Commit();
    }

    /// <param name="seen">A bit for each field that is written already.</param>
    /// <param name="place">Where the object is in the document, for <see cref="RecentParts"/>.</param>
    private void WriteFields(ConversionLayout layout, ulong seen, uint place)
    {
        ReadOnlySpan<ConversionField> fields = layout.Fields;
        var wrappers = new WrapperMessages();
        int next = 0;
        bool isObject = _json.TryEnter('{');
        while (isObject && !_json.TryRead('}'))
        {
            int index = layout.Find(_json.ReadText(), next);
            // A time that is stored as null is Go's zero time.
            if (index < 0 || (_json.Peek() == 'n' && fields[index].Type is not (FieldType.Time or FieldType.MicroTime)))
            {
                _json.ReadRaw();
                continue;
            }

            next = index + 1;
            seen |= 1UL << index;
            wrappers.MoveTo(fields[index].Wrappers, ref _output);
            CopyOrWriteField(fields[index], RecentParts.PlaceBelow(place, index));
        }

        for (ulong missing = layout.AlwaysEncoded & ~seen; missing != 0; missing &= missing - 1)
        {
            ConversionField field = fields[BitOperations.TrailingZeroCount(missing)];
            wrappers.MoveTo(field.Wrappers, ref _output);
            _output.Raw(field.Absent);
        }

        wrappers.MoveTo([], ref _output);
    }

    private void CopyOrWriteField(ConversionField field, uint place)
    {
        // The message that gets the resourceVersion does not follow from its JSON alone.
        if (_recent is null || _version != 0 || _json.Peek() is not ((byte)'{' or (byte)'['))
        {
            WriteField(field, place);
            return;
        }

        ReadOnlySpan<byte> json = _json.Rest;
        if (_recent.Match(place, field, json, out ReadOnlySpan<byte> known) is > 0 and var length)
        {
            _json.Skip(length);
            _output.Raw(known);
            return;
        }

        int start = _output.Written.Length;
        WriteField(field, place);
        _recent.Keep(place, field, json[..^_json.Rest.Length], _output.Written[start..]);
    }

    private void WriteField(ConversionField field, uint place)
    {
        switch (field.Shape)
        {
            case FieldShape.List:
                bool isArray = _json.TryEnter('[');
                for (int index = 0; isArray && !_json.TryRead(']'); index++)
                {
                    CopyOrWriteField(field.Item, RecentParts.PlaceBelow(place, index));
                }

                break;
            case FieldShape.Map:
                bool isObject = _json.TryEnter('{');
                while (isObject && !_json.TryRead('}'))
                {
                    int mark = _output.BeginMessage(field.Number);
                    _output.Bytes(MapKey, _json.ReadText());
                    WriteValue(field, MapValue, place);
                    _output.EndMessage(mark);
                }

                break;
            default:
                WriteValue(field, field.Number, place);
                break;
        }
    }

    /// <summary>Writes one value, whatever the shape of its field.</summary>
    private void WriteValue(ConversionField field, int number, uint place)
    {
        byte first = _json.Peek();
        switch (field.Type)
        {
            case FieldType.Object:
                int mark = _output.BeginMessage(number);
                WriteFields(field.Object, _version == 0 ? 0 : WriteVersion(field.Object), place);
                _output.EndMessage(mark);
                break;
            case FieldType.Text when first == '"':
                _output.Bytes(number, _json.ReadText());
                break;
            case FieldType.Quantity when first == '"':
                WriteWrapped(number, _json.ReadText());
                break;
            case FieldType.Json when first != 'n':
                WriteWrapped(number, _json.ReadRaw());
                break;
            default:
                WriteScalar(_json.ReadRaw(), field.Type, number);
                break;
        }
    }

    /// <summary>Returns the bit of the field.</summary>
    private ulong WriteVersion(ConversionLayout metadata)
    {
        int index = metadata.Find("resourceVersion"u8, 0);
        Span<byte> digits = stackalloc byte[20];
        Invariant.Require(Utf8Formatter.TryFormat(_version, digits, out int length));
        _output.Bytes(metadata.Fields[index].Number, digits[..length]);
        _version = 0;
        return 1UL << index;
    }

    private void WriteWrapped(int number, ReadOnlySpan<byte> content)
    {
        int mark = _output.BeginMessage(number);
        _output.Bytes(Content, content);
        _output.EndMessage(mark);
    }

    /// <summary>Writes the usual forms of frequent types, and leaves the rest to the codecs.</summary>
    private void WriteScalar(ReadOnlySpan<byte> json, FieldType type, int number)
    {
        switch (type)
        {
            case FieldType.Bool:
                _output.Varint(number, json[0] == 't' ? 1 : 0);
                break;
            case FieldType.Int32 or FieldType.Int64:
                _output.Varint(number, Utf8Parser.TryParse(json, out long value, out _) ? value : 0);
                break;
            case FieldType.Time when json[0] == 'n':
                _output.Bytes(number, []);
                break;
            case FieldType.Time when UnixSecondsOf(json) is > 0 and var seconds:
                int mark = _output.BeginMessage(number);
                _output.Varint(Seconds, seconds);
                _output.Varint(Nanoseconds, 0);
                _output.EndMessage(mark);
                break;
            default:
                WriteByCodec(_output.Commit(), json, type, number);
                _output.Resume();
                break;
        }
    }

    /// <summary>The Unix seconds of a time in UTC and whole seconds; 0 for other forms.</summary>
    private static long UnixSecondsOf(ReadOnlySpan<byte> json)
    {
        static int Pair(ReadOnlySpan<byte> text, int at) => (10 * (text[at] - '0')) + text[at + 1] - '0';

        if (json.Length != "'2006-01-02T15:04:05Z'".Length)
        {
            return 0;
        }

        var day = new DateOnly((100 * Pair(json, 1)) + Pair(json, 3), Pair(json, 6), Pair(json, 9));
        var time = new TimeOnly(Pair(json, 12), Pair(json, 15), Pair(json, 18));
        return (day.ToDateTime(time) - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerSecond;
    }

    private static void WriteByCodec(ProtoBuffer output, ReadOnlySpan<byte> value, FieldType type, int number)
    {
        var json = new JsonObjectReader(value);
        switch (type)
        {
            case FieldType.Text:
                TextCodec.WriteProto(output, number, TextCodec.ReadJson(ref json));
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
