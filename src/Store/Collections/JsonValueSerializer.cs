using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections;

/// <summary>Serializes JSON with compile-time type information.</summary>
internal sealed class JsonValueSerializer<T>(JsonTypeInfo<T> typeInfo) : IValueSerializer<T>
{
    public JsonTypeInfo<T> TypeInfo => typeInfo;

    public Bytes KeepUnknown(Bytes stored, Bytes written) => typeInfo is null ? stored : written;

    /// <exception cref="ArgumentException">A string in the value has a lone surrogate.</exception>
    public Bytes Serialize(T value)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(value, typeInfo);
        return HasEscapedReplacement(json) && HasLoneSurrogate(value)
            ? throw new ArgumentException(
                "expected whole characters, found half of a surrogate pair in a text of the value: cut text between "
                + "characters (StringInfo finds them)",
                nameof(value))
            : json;
    }

    // The text "null" is the null that a program has stored in a collection of a nullable type.
    public T Deserialize(Bytes bytes) => JsonSerializer.Deserialize(bytes.Span, typeInfo)!;

    /// <summary>
    /// The serializer writes a lone surrogate as an escaped U+FFFD. Only the relaxed encoder leaves a real U+FFFD
    /// unescaped, and so tells the two apart.
    /// </summary>
    private bool HasLoneSurrogate(T value)
    {
        var json = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(json, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        JsonSerializer.Serialize(writer, value, typeInfo);
        return HasEscapedReplacement(json.WrittenSpan);
    }

    private static bool HasEscapedReplacement(ReadOnlySpan<byte> json)
    {
        // Skip two bytes, since the second may be an escaped backslash.
        for (int escape; (escape = json.IndexOf((byte)'\\')) >= 0; json = json[(escape + 2)..])
        {
            if (json[escape..].StartsWith(@"\uFFFD"u8))
            {
                return true;
            }
        }

        return false;
    }
}
