using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.Codecs;
using Keelson.Objects.Custom;
using Keelson.Objects.Json;

namespace Keelson.Objects;

/// <summary>The types whose JSON in a custom resource is not what System.Text.Json would choose.</summary>
internal sealed class BuiltInConverters : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => Find(typeToConvert) is not null;

    public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter?)Find(typeToConvert);

    public static ITableConverter? Find(Type type) =>
        type == typeof(Quantity) ? new CodecConverter<Quantity>(QuantityCodec.ReadJson, QuantityCodec.WriteJson)
        : type == typeof(IntOrString)
            ? new CodecConverter<IntOrString>(IntOrStringCodec.ReadJson, IntOrStringCodec.WriteJson)
        : type == typeof(RawJson) ? new CodecConverter<RawJson?>(RawJsonCodec.ReadJson, RawJsonCodec.WriteJson)
        : type == typeof(TimeSpan)
            ? new CodecConverter<TimeSpan>(ReadDuration, static (json, value) => json.Text(value.ToString()))
        : type == typeof(DateTime) ? new CodecConverter<DateTime>(ReadTime, WriteTime)
        : type.Assembly == typeof(Scheme).Assembly ? Scheme.FindConverter(type)
        : null;

    /// <summary>Users of Kubernetes write "5m". .NET's form is written, which earlier programs can read.</summary>
    private static TimeSpan ReadDuration(ref JsonObjectReader json) => json.Text() is var text
        && (GoDuration.TryParse(text, out TimeSpan value)
            || TimeSpan.TryParseExact(text, "c", CultureInfo.InvariantCulture, out value))
            ? value
            : throw new ObjectFormatException($"expected a duration such as 5m or 00:05:00, found \"{text}\"");

    private static DateTime ReadTime(ref JsonObjectReader json) => json.Time()?.UtcDateTime ?? default;

    /// <summary>Servers refuse a time without a zone, so an unspecified one counts as UTC.</summary>
    private static void WriteTime(JsonWriter json, DateTime value) => json.Text(
        (value.Kind == DateTimeKind.Local ? value.ToUniversalTime() : value)
            .ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture));
}
