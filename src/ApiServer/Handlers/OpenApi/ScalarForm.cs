using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.Json;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>OpenAPI's type and format of a scalar.</summary>
/// <param name="Type">"integer", for example.</param>
/// <param name="Format">"int32", for example; may be empty.</param>
internal readonly record struct ScalarForm(string Type, string Format)
{
    public static ScalarForm Of(FieldType type) => type switch
    {
        FieldType.Bool => new("boolean", ""),
        FieldType.Int32 => new("integer", "int32"),
        FieldType.Int64 => new("integer", "int64"),
        FieldType.Double => new("number", "double"),
        FieldType.Bytes => new("string", "byte"),
        _ => new("string", ""),
    };

    public void Write(JsonWriter json)
    {
        json.Text("type", Type);
        if (Format.Length > 0)
        {
            json.Text("format", Format);
        }
    }
}
