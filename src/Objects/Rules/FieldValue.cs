using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Objects.Rules;

/// <summary>
/// Formats a value for error messages: strings in quotes, numbers as they are, everything else as JSON (apimachinery,
/// util/validation/field/errors.go).
/// </summary>
internal readonly record struct FieldValue
{
    /// <summary>The value is not set.</summary>
    public static readonly FieldValue Null = new("null");

    /// <summary>Upstream shows this where it passes a path instead of the value.</summary>
    public static readonly FieldValue Path = new("{}");

    /// <summary>The message has no value.</summary>
    public static readonly FieldValue Omitted;

    private readonly string? _text;
    private readonly Func<string>? _write;

    private FieldValue(string text)
    {
        _text = text;
    }

    private FieldValue(Func<string> write)
    {
        _write = write;
    }

    /// <summary>Null for an omitted value.</summary>
    public string? Text => _write is null ? _text : _write();

    /// <summary>Values are equal when messages show them alike.</summary>
    public bool Equals(FieldValue other) => Text == other.Text;

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Text ?? "");

    public static implicit operator FieldValue(string? value) => FromString(value);

    public static implicit operator FieldValue(long? value) => FromNullable(value);

    public static implicit operator FieldValue(bool? value) => FromNullable(value);

    public static implicit operator FieldValue(Quantity value) => FromQuantity(value);

    public static implicit operator FieldValue(IntOrString value) => FromIntOrString(value);

    public static implicit operator FieldValue(List<string>? value) => FromList(value);

    public static implicit operator FieldValue(Dictionary<string, string>? value) => FromDictionary(value);

    public static FieldValue FromString(string? value) => value is null ? Null : new FieldValue(GoStrings.Quote(value));

    public static FieldValue FromNullable(long? value) =>
        value is { } number ? new FieldValue(number.ToString(CultureInfo.InvariantCulture)) : Null;

    public static FieldValue FromNullable(bool? value) => value is { } isTrue ? new(isTrue ? "true" : "false") : Null;

    public static FieldValue FromQuantity(Quantity value) => value.ToString();

    public static FieldValue FromTime(DateTimeOffset? value) => value is { } time ? Rfc3339.InSeconds(time) : null;

    public static FieldValue FromIntOrString(IntOrString value) =>
        value.Text is { } text ? FromString(text) : FromNullable(value.Number);

    public static FieldValue FromList(List<string>? value) => Of(value, StringsCodec.WriteJson);

    public static FieldValue FromDictionary(Dictionary<string, string>? value) =>
        Of(value, static (json, map) => MapCodec.WriteJson(json, map, TextCodec.WriteJson));

    public static FieldValue FromAmounts(Dictionary<string, Quantity>? value) =>
        Of(value, static (json, map) => MapCodec.WriteJson(json, map, QuantityCodec.WriteJson));

    /// <summary>An object or a list, formatted on demand because it can be large.</summary>
    internal static FieldValue Of<T>(T? value, JsonValueWriter<T> write)
        where T : class
    {
        return value is null ? Null : new FieldValue(() =>
        {
            var output = new PooledBuffer();
            write(new JsonWriter(output), value);
            string text = System.Text.Encoding.UTF8.GetString(output.Written);
            output.Release();
            return text;
        });
    }
}
