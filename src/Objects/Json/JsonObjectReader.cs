using System.Text.Json;
using System.Text.Unicode;

namespace Keelson.Objects.Json;

/// <summary>
/// Reads a JSON document into objects. The reader is positioned on a value, and each method for a type consumes exactly
/// that value. As in Go, null is accepted everywhere and means that the field is not set.
/// </summary>
internal ref struct JsonObjectReader
{
    /// <summary>Limits recursion.</summary>
    public const int DepthMax = 1000;

    /// <summary>Characters of a value that an error message shows.</summary>
    private const int ShownLengthMax = 64;

    /// <summary>
    /// The message for an unpaired surrogate or invalid UTF-8, which the runtime reports as an invalid operation.
    /// </summary>
    internal const string NoText = "a string that is not valid Unicode";

    /// <summary>For every reader of objects: by default the runtime refuses more than 64 levels.</summary>
    internal static readonly JsonReaderOptions Options = new() { MaxDepth = DepthMax };

    /// <summary>For lists and events, in which the objects are nested deeper.</summary>
    internal static readonly JsonReaderOptions OuterOptions = new() { MaxDepth = DepthMax + 2 };

    private readonly ReadOnlySpan<byte> _document;
    private Utf8JsonReader _json;

    /// <summary>The part of the document that <see cref="_json"/> began with.</summary>
    private ReadOnlySpan<byte> _rest;
    private long _nameOffset;
    private SharedValues? _shared;

    /// <summary>The depth of the managedFields that are skipped; 0 for none.</summary>
    private int _skippedDepth;

    /// <param name="document">One JSON value.</param>
    /// <param name="problems">Receives unknown and duplicate fields; may be null.</param>
    /// <exception cref="JsonException">The document is empty or does not begin like JSON.</exception>
    public JsonObjectReader(ReadOnlySpan<byte> document, ICollection<FieldProblem>? problems = null)
        : this(document, problems, Options)
    {
    }

    internal JsonObjectReader(
        ReadOnlySpan<byte> document, ICollection<FieldProblem>? problems, JsonReaderOptions options)
    {
        _document = _rest = document;
        _json = new Utf8JsonReader(document, options);
        Problems = problems;
        _json.Read();
    }

    /// <summary>Receives unknown and duplicate fields; may be null.</summary>
    internal ICollection<FieldProblem>? Problems { get; set; }

    /// <summary>Skips the fields that no table column shows. A table of pods then costs about a quarter less.</summary>
    internal bool SkipsDetails { get; init; }

    /// <summary>A <see cref="JsonWriter"/> wrote the document, so what is skipped or copied is not checked.</summary>
    internal bool IsOwn { get; init; }

    /// <summary>A custom object may have what only an earlier schema admitted, such as malformed metadata.</summary>
    internal bool IsStored { get; init; }

    public readonly bool IsNull => _json.TokenType == JsonTokenType.Null;

    public readonly bool IsObject => _json.TokenType == JsonTokenType.StartObject;

    public readonly bool IsArray => _json.TokenType == JsonTokenType.StartArray;

    public readonly bool IsText => _json.TokenType == JsonTokenType.String;

    internal readonly bool IsNumber => _json.TokenType == JsonTokenType.Number;

    /// <summary>The unescaped name of the property that <see cref="NextProperty"/> found.</summary>
    public ReadOnlySpan<byte> Name { get; private set; }

    /// <summary>Where the current token begins.</summary>
    public readonly long Offset => _document.Length - _rest.Length + _json.TokenStartIndex;

    /// <summary>Enters an object; false for null.</summary>
    public bool BeginObject() => Begin(JsonTokenType.StartObject, "an object");

    /// <summary>Enters an array; false for null.</summary>
    public bool BeginArray() => Begin(JsonTokenType.StartArray, "an array");

    /// <summary>Advances to the next property; false at the end of the object.</summary>
    public bool NextProperty()
    {
        _json.Read();
        if (_json.TokenType == JsonTokenType.EndObject)
        {
            return false;
        }

        _nameOffset = Offset;
        Name = _json.ValueIsEscaped ? Unescape() : _json.ValueSpan;
        _json.Read();
        return true;
    }

    /// <summary>Advances to the next element; false at the end of the array.</summary>
    public bool NextElement()
    {
        _json.Read();
        return _json.TokenType != JsonTokenType.EndArray;
    }

    /// <summary>
    /// Whether the property's value should be read. Records unknown and duplicate fields; the last duplicate wins.
    /// </summary>
    /// <param name="field">Index of the field in its type; negative if unknown.</param>
    /// <param name="seen">A bit for each field that was already read.</param>
    public bool Accept(int field, ref ulong seen)
    {
        if (field < 0)
        {
            SkipUnknown();
            return false;
        }

        ulong bit = 1UL << field;
        if ((seen & bit) != 0)
        {
            NoteDuplicate();
        }

        seen |= bit;
        return !IsNull;
    }

    /// <param name="field">Index of the field in its type; negative if unknown.</param>
    /// <param name="seen">A bit for each field that was already read.</param>
    /// <param name="details">A bit for each field that no table column shows.</param>
    /// <inheritdoc cref="Accept(int, ref ulong)"/>
    internal bool Accept(int field, ref ulong seen, ulong details)
    {
        if (SkipsDetails && field >= 0 && (details >> field & 1) != 0)
        {
            Skip();
            return false;
        }

        return Accept(field, ref seen);
    }

    public readonly void NoteDuplicate() => Problems?.Add(new FieldProblem(IsDuplicate: true, _nameOffset));

    public void Skip()
    {
        if (IsOwn)
        {
            JsonExtent.Skip(ref _json, ref _rest);
        }
        else
        {
            _json.Skip();
        }
    }

    /// <summary>Skips the property's value and records the field as unknown.</summary>
    internal void SkipUnknown()
    {
        Problems?.Add(new FieldProblem(IsDuplicate: false, _nameOffset));
        Skip();
    }

    /// <summary>Called on the first token of a whole object.</summary>
    internal void DecodeFor(CacheDecoding cache) =>
        (_shared, _skippedDepth) = (cache.Shared, cache.SkipsManagedFields ? _json.CurrentDepth + 2 : 0);

    /// <summary>Called on the value of managedFields; false if it has to be read.</summary>
    internal bool TrySkipManagedFields()
    {
        if (_json.CurrentDepth != _skippedDepth)
        {
            return false;
        }

        JsonExtent.Skip(ref _json, ref _rest);
        return true;
    }

    /// <summary>
    /// Consumes the value if one of this type with the same JSON is known, and returns that. Otherwise the caller reads
    /// the value and passes it to <see cref="Share"/>.
    /// </summary>
    internal object? FindShared(Type type, out SharedKey key)
    {
        key = _shared is null ? default : KeyOf(type);
        if (key.Length == 0 || _shared!.Find(key.Hash, _document.Slice(key.Start, key.Length)) is not { } known
            || known.GetType() != type)
        {
            return null;
        }

        if (!IsText)
        {
            JsonExtent.Skip(ref _json, ref _rest, key.Length);
        }

        return known;
    }

    internal readonly void Share(in SharedKey key, object value)
    {
        if (key.Length > 0)
        {
            _shared!.Offer(key.Hash, _document.Slice(key.Start, key.Length), value);
        }
    }

    /// <summary><see cref="Name"/> as a string.</summary>
    internal readonly string NameText() => StringCache.Of(Name);

    /// <summary>Called after the document's value; only white space may follow.</summary>
    public void End() => _json.Read();

    public string Text() => _json.TokenType switch
    {
        JsonTokenType.String when _shared is not null && _json.ValueSpan.Length > StringCache.LengthMax => SharedText(),
        JsonTokenType.String => StringCache.Of(_json),
        JsonTokenType.Null => "",
        _ => throw Mismatch("a string"),
    };

    public bool Bool() => _json.TokenType switch
    {
        JsonTokenType.True => true,
        JsonTokenType.False or JsonTokenType.Null => false,
        _ => throw Mismatch("true or false"),
    };

    /// <summary>An integer without fraction and exponent: 1.0 and 1e3 are refused.</summary>
    public long Int64() =>
        IsNull ? 0
        : _json.TokenType == JsonTokenType.Number && _json.TryGetInt64(out long value) ? value
        : throw Mismatch("a whole number of 64 bits");

    /// <inheritdoc cref="Int64"/>
    public int Int32() =>
        IsNull ? 0
        : _json.TokenType == JsonTokenType.Number && _json.TryGetInt32(out int value) ? value
        : throw Mismatch("a whole number of 32 bits");

    public double Double() =>
        IsNull ? 0
        : _json.TokenType == JsonTokenType.Number && _json.TryGetDouble(out double value) ? value
        : throw Mismatch("a number");

    /// <summary>A number as written, or a string.</summary>
    public string TextOrNumber() => _json.TokenType == JsonTokenType.Number
        ? System.Text.Encoding.ASCII.GetString(_json.ValueSpan)
        : Text();

    /// <summary>Bytes as Go reads them: a string in base64, or an array of numbers.</summary>
    public byte[] Base64()
    {
        if (IsNull || IsArray)
        {
            return IsNull ? [] : ByteArray();
        }

        // The value may be a secret with a typing error, so the message does not show it.
        return _json.TokenType != JsonTokenType.String ? throw Mismatch("a string in base64")
            : _json.TryGetBytesFromBase64(out byte[]? value) ? value
            : throw new ObjectFormatException("the string is not in base64", Offset);
    }

    /// <summary>An RFC 3339 time with any number of fractional digits.</summary>
    public DateTimeOffset? Time() => Time(needsMicroseconds: false);

    /// <summary>An RFC 3339 time. Null for null and for year 1, which Go programs write for an unset time.</summary>
    /// <param name="needsMicroseconds">Requires six fractional digits; otherwise any number is accepted.</param>
    public DateTimeOffset? Time(bool needsMicroseconds)
    {
        if (IsNull)
        {
            return null;
        }

        // Some writers escape the plus of a zone.
        ReadOnlySpan<byte> text = _json.ValueIsEscaped ? Unescape() : _json.ValueSpan;
        if (!IsText || !IsFullTime(text) || !_json.TryGetDateTimeOffset(out DateTimeOffset time))
        {
            throw Mismatch("a time as RFC 3339 writes it");
        }

        if (needsMicroseconds && !HasMicroseconds(text))
        {
            throw Mismatch("a time with six digits of a second, such as 2006-01-02T15:04:05.000000Z");
        }

        return time.UtcTicks == 0 ? null : time.ToUniversalTime();
    }

    /// <summary>Copies the value without white space.</summary>
    public void CopyTo(JsonWriter writer)
    {
        Utf8JsonReader beginning = _json;
        ReadOnlySpan<byte> value = ReadRaw();
        writer.Separate();
        if (IsOwn || IsCanonical(value))
        {
            writer.Raw(value);
            return;
        }

        _json = beginning;
        CopyTokens(writer);
    }

    /// <summary>The bytes of the value, as the document has them.</summary>
    internal ReadOnlySpan<byte> ReadRaw()
    {
        int start = (int)Offset;
        Skip();
        return _document[start..^(_rest.Length - (int)_json.BytesConsumed)];
    }

    /// <summary>
    /// Whether the value already has the writer's format. Stored objects always do, so large parts of them can be
    /// copied. A space inside a string also counts as white space; then the value is written anew, with the same
    /// result.
    /// </summary>
    private static bool IsCanonical(ReadOnlySpan<byte> value)
    {
        if (value.ContainsAny(" \t\r\n"u8) || !Utf8.IsValid(value))
        {
            return false;
        }

        int escape = value.IndexOf((byte)'\\');
        while (escape >= 0)
        {
            if (value[escape + 1] is not ((byte)'"' or (byte)'\\' or (byte)'n' or (byte)'r' or (byte)'t'))
            {
                return false;
            }

            value = value[(escape + 2)..];
            escape = value.IndexOf((byte)'\\');
        }

        return true;
    }

    private readonly SharedKey KeyOf(Type type)
    {
        int start = (int)Offset;
        ReadOnlySpan<byte> json = _document.Slice(start, Math.Min(_document.Length - start, SharedValues.JsonBytesMax));
        int length = IsText ? _json.ValueSpan.Length + 2 : IsObject || IsArray ? JsonExtent.FindLength(json) : 0;
        return length == 0 || length > json.Length
            ? default
            : new SharedKey(start, length, Hash64.Compute(json[..length], unchecked((ulong)type.TypeHandle.Value)));
    }

    private string SharedText()
    {
        if (FindShared(typeof(string), out SharedKey key) is not string text)
        {
            Share(key, text = _json.GetString()!);
        }

        return text;
    }

    private byte[] ByteArray()
    {
        List<byte> bytes = [];
        while (NextElement())
        {
            bytes.Add(IsNumber && _json.TryGetByte(out byte one) ? one
                : throw new ObjectFormatException("expected a number from 0 to 255", Offset));
        }

        return [.. bytes];
    }

    private void CopyTokens(JsonWriter writer)
    {
        int depth = _json.CurrentDepth;
        CopyToken(writer);
        if (_json.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            do
            {
                _json.Read();
                CopyToken(writer);
            }
            while (_json.CurrentDepth > depth);
        }
    }

    /// <summary>The runtime accepts all of ISO 8601, which allows times without seconds or time zone.</summary>
    private static bool IsFullTime(ReadOnlySpan<byte> text) =>
        text.Length >= "2006-01-02T15:04:05Z".Length && text[10] == (byte)'T' && text[16] == (byte)':'
        && (text[^1] == (byte)'Z' || text[^6] is (byte)'+' or (byte)'-');

    private static bool HasMicroseconds(ReadOnlySpan<byte> text)
    {
        const int Seconds = 19;
        return text[Seconds] == (byte)'.' && text[(Seconds + 1)..].IndexOfAnyExceptInRange((byte)'0', (byte)'9') == 6;
    }

    private void CopyToken(JsonWriter writer)
    {
        switch (_json.TokenType)
        {
            case JsonTokenType.PropertyName:
                writer.Property(_json.GetString()!);
                break;
            case JsonTokenType.EndObject:
                writer.EndObject();
                break;
            case JsonTokenType.EndArray:
                writer.EndArray();
                break;
            case JsonTokenType.String:
                writer.Separate();
                writer.Text(_json.GetString());
                break;
            default:
                // All other tokens are copied unchanged.
                writer.Separate();
                writer.Raw(_json.ValueSpan);
                break;
        }
    }

    private ReadOnlySpan<byte> Unescape() => System.Text.Encoding.UTF8.GetBytes(_json.GetString()!);

    private bool Begin(JsonTokenType type, string expected) =>
        _json.TokenType == type || (IsNull ? false : throw Mismatch(expected));

    private static string Shorten(string text) =>
        text.Length <= ShownLengthMax ? text : $"{text[..ShownLengthMax]}...";

    private ObjectFormatException Mismatch(string expected)
    {
        string found = _json.TokenType switch
        {
            JsonTokenType.String => $"the string {GoStrings.Quote(Shorten(_json.GetString()!))}",
            JsonTokenType.Number => "the number " + Shorten(System.Text.Encoding.ASCII.GetString(_json.ValueSpan)),
            JsonTokenType.True => "true",
            JsonTokenType.False => "false",
            JsonTokenType.StartArray => "an array",
            _ => "an object",
        };
        return new ObjectFormatException($"expected {expected}, found {found}", Offset);
    }
}
