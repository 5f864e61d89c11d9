using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Keelson.Store;

/// <summary>Keys and values as JSON text, so that a web program can return what it reads.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BytesJsonConverter : JsonConverter<Bytes>
{
    public override Bytes Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString()!;

    public override Bytes ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString()!;

    /// <exception cref="JsonException">The bytes are not valid UTF-8.</exception>
    public override void Write(Utf8JsonWriter writer, Bytes value, JsonSerializerOptions options) =>
        writer.WriteStringValue(Text(value));

    /// <exception cref="JsonException">The bytes are not valid UTF-8.</exception>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, Bytes value, JsonSerializerOptions options) =>
        writer.WritePropertyName(Text(value));

    /// <summary>Rejects invalid UTF-8, which would otherwise be replaced silently.</summary>
    private static ReadOnlySpan<byte> Text(Bytes value) => Utf8.IsValid(value.Span)
        ? value.Span
        : throw new JsonException("expected text in UTF-8, found other bytes: their Memory becomes Base64");
}
