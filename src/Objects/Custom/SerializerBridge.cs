using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Objects.Custom;

/// <summary>Connects the API's codecs to the reader and the writer of System.Text.Json's serializer.</summary>
internal static class SerializerBridge
{
    public static T Read<T>(ref Utf8JsonReader reader, Func<ReadOnlySpan<byte>, T> decode)
    {
        bool isStrict = reader.CurrentState.Options
            is { AllowTrailingCommas: false, CommentHandling: JsonCommentHandling.Disallow };
        using var value = JsonDocument.ParseValue(ref reader);
        try
        {
            return decode(isStrict ? JsonMarshal.GetRawUtf8Value(value.RootElement) : ToStrictJson(value));
        }
        catch (ObjectFormatException exception)
        {
            // The serializer adds the path to this type of exception only.
            throw new JsonException(exception.Message.TrimStart(':', ' '), exception);
        }
    }

    public static void Write<T>(Utf8JsonWriter writer, T value, JsonValueWriter<T> write)
    {
        var output = new PooledBuffer();
        write(new JsonWriter(output), value);
        // A raw value would get neither the writer's indentation nor its escapes.
        using (var written = JsonDocument.Parse(output.WrittenMemory, new() { MaxDepth = JsonObjectReader.DepthMax }))
        {
            written.WriteTo(writer);
        }

        output.Release();
    }

    private static ReadOnlySpan<byte> ToStrictJson(JsonDocument value)
    {
        var output = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(output);
        value.WriteTo(writer);
        writer.Flush();
        return output.WrittenSpan;
    }
}
