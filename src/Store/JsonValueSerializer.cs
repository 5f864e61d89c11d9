using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store;

/// <summary>JSON by what is known at compile time.</summary>
internal sealed class JsonValueSerializer<T>(JsonTypeInfo<T> typeInfo) : IValueSerializer<T>
{
    /// <exception cref="ArgumentException">A text in the value has half of a character.</exception>
    public Bytes Serialize(T value)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(value, typeInfo);
        return HasEscapedReplacement(json) && HasHalfCharacter(value)
            ? throw new ArgumentException(
                "expected whole characters, found half of a surrogate pair in a text of the value: cut text between "
                + "characters (StringInfo finds them)",
                nameof(value))
            : json;
    }

    // The text "null" is the null that a program has stored in a collection of a nullable type.
    public T Deserialize(Bytes bytes) => JsonSerializer.Deserialize(bytes.Span, typeInfo)!;

    /// <summary>
    /// The serializer writes an escaped U+FFFD for half of a character. Only the relaxed encoder leaves a real one as
    /// it is, and so tells them apart.
    /// </summary>
    private bool HasHalfCharacter(T value)
    {
        var json = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(json, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        JsonSerializer.Serialize(writer, value, typeInfo);
        return HasEscapedReplacement(json.WrittenSpan);
    }

    private static bool HasEscapedReplacement(ReadOnlySpan<byte> json)
    {
        // Two bytes on, since the second may be a backslash that is escaped itself.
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
