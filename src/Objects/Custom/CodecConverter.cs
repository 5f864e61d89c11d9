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

    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsAssignableTo(typeof(T));

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        SerializerBridge.Read(ref reader, Decode);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        SerializerBridge.Write(writer, value, write);

    private static byte[] BytesOf(DocumentNode value) => Encoding.UTF8.GetBytes(Documents.TextOf(value));

    private T Decode(ReadOnlySpan<byte> json)
    {
        if (table is not null && LegacyNames.AreIn(json))
        {
            DocumentNode renamed = DocumentNode.Parse(json);
            LegacyNames.Replace(renamed, table);
            json = BytesOf(renamed);
        }

        try
        {
            return JsonDocumentReader.Read(json, read, problems: null);
        }
        catch (ObjectFormatException) when (json[0] == '{')
        {
            DocumentNode converted = LegacyScalars.ConvertAll(DocumentNode.Parse(json));
            return JsonDocumentReader.Read(BytesOf(converted), read, problems: null);
        }
    }
}
