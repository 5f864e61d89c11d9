using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Reads the local times that the serializer writes but does not restore, because it converts them through UTC: those
/// whose UTC is outside the range of a <see cref="DateTime"/>, and those in the hour that daylight saving time skips.
/// The JSON stays the same.
/// </summary>
internal sealed class LocalTimeConverter : JsonConverter<DateTime>
{
    /// <summary>The length of the longest time that the serializer writes, with room for an escaped sign.</summary>
    private const int LengthMax = 38;

    /// <summary>As in +01:00.</summary>
    private const int OffsetLength = 6;

    private static JsonConverter<DateTime> Standard => JsonMetadataServices.DateTimeConverter;

    public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TryGetDateTime(out DateTime time)
        && (time.Kind != DateTimeKind.Local || time.Ticks == reader.GetDateTimeOffset().Ticks)
            ? time
            : ReadClock(ref reader) ?? reader.GetDateTime();

    public override DateTime ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ReadClock(ref reader) ?? Standard.ReadAsPropertyName(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        Standard.WriteAsPropertyName(writer, value, options);

    /// <summary>The time without its offset; null if the serializer's conversion is right.</summary>
    private static DateTime? ReadClock(ref Utf8JsonReader reader)
    {
        if (reader.HasValueSequence || reader.ValueSpan.Length > LengthMax)
        {
            return null;
        }

        Span<char> text = stackalloc char[LengthMax];
        text = text[..reader.CopyString(text)];
        CultureInfo culture = CultureInfo.InvariantCulture;
        if (text is not [.., '+' or '-', _, _, ':', _, _]
            || !TimeSpan.TryParseExact(text[^(OffsetLength - 1)..], @"hh\:mm", culture, out TimeSpan distance)
            || !DateTime.TryParseExact(
                text[..^OffsetLength], "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF", culture, default, out DateTime clock))
        {
            return null;
        }

        clock = DateTime.SpecifyKind(clock, DateTimeKind.Local);
        TimeSpan offset = text[^OffsetLength] == '-' ? -distance : distance;
        long utc = clock.Ticks - offset.Ticks;
        return utc < 0
            || utc > DateTime.MaxValue.Ticks
            || (offset == TimeZoneInfo.Local.GetUtcOffset(clock)
                && new DateTime(utc, DateTimeKind.Utc).ToLocalTime() != clock)
                ? clock
                : null;
    }
}
