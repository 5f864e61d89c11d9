using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Objects.ApiextensionsV1;

public sealed partial class JSONSchemaPropsOrArray
{
    internal static JSONSchemaPropsOrArray ReadJson(ref JsonObjectReader json) => json.IsArray
        ? new JSONSchemaPropsOrArray { JSONSchemas = ListCodec.ReadJson(ref json, JSONSchemaProps.ReadJson) }
        : new JSONSchemaPropsOrArray { Schema = NestedSchemas.Read(ref json) };

    internal static void WriteJson(JsonWriter json, JSONSchemaPropsOrArray value)
    {
        if (value.JSONSchemas is { Count: > 0 } || value.Schema is null)
        {
            ListCodec.WriteJson(json, value.JSONSchemas ?? [], JSONSchemaProps.WriteJson);
            return;
        }

        JSONSchemaProps.WriteJson(json, value.Schema);
    }
}
