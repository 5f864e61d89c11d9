using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Custom;

/// <summary>Lets System.Text.Json read and write a type as the API does, not by its properties.</summary>
internal sealed class CodecConverter<T>(JsonValueReader<T> read, JsonValueWriter<T> write, TypeTable? table = null)
    : JsonConverter<T>, ITableConverter
{
    public TypeTable? Table => table;

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using var value = JsonDocument.ParseValue(ref reader);
        try
        {
            return Decode(value.RootElement);
        }
        catch (ObjectFormatException exception)
        {
            // The serializer adds the path to this type of exception only.
            throw new JsonException(exception.Message.TrimStart(':', ' '), exception);
        }
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        var output = new PooledBuffer();
        write(new JsonWriter(output), value);
        writer.WriteRawValue(output.Written, skipInputValidation: true);
        output.Release();
    }

    private T Decode(JsonElement value)
    {
        try
        {
            return JsonDocumentReader.Read(JsonMarshal.GetRawUtf8Value(value), read, problems: null);
        }
        catch (ObjectFormatException) when (value.ValueKind == JsonValueKind.Object)
        {
            DocumentNode converted = LegacyScalars.ConvertAll(DocumentNode.Parse(JsonMarshal.GetRawUtf8Value(value)));
            return JsonDocumentReader.Read(Encoding.UTF8.GetBytes(Documents.TextOf(converted)), read, problems: null);
        }
    }
}
