using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Objects.ApiextensionsV1;

public sealed partial class JSONSchemaPropsOrStringArray
{
    internal static JSONSchemaPropsOrStringArray ReadJson(ref JsonObjectReader json) => json.IsArray
        ? new JSONSchemaPropsOrStringArray { Property = ListCodec.ReadJson(ref json, TextCodec.ReadJson) }
        : new JSONSchemaPropsOrStringArray { Schema = NestedSchemas.Read(ref json) };

    internal static void WriteJson(JsonWriter json, JSONSchemaPropsOrStringArray value)
    {
        if (value.Property is { Count: > 0 } || value.Schema is null)
        {
            ListCodec.WriteJson(json, value.Property ?? [], TextCodec.WriteJson);
            return;
        }

        JSONSchemaProps.WriteJson(json, value.Schema);
    }
}
