using Keelson.Objects.Json;

namespace Keelson.Objects.ApiextensionsV1;

/// <remarks>If a schema is given, <c>Allows</c> is true.</remarks>
public sealed partial class JSONSchemaPropsOrBool
{
    internal static JSONSchemaPropsOrBool ReadJson(ref JsonObjectReader json) => json.IsObject
        ? new JSONSchemaPropsOrBool { Allows = true, Schema = NestedSchemas.Read(ref json) }
        : new JSONSchemaPropsOrBool { Allows = json.Bool() };

    internal static void WriteJson(JsonWriter json, JSONSchemaPropsOrBool value)
    {
        if (value.Schema is not null)
        {
            JSONSchemaProps.WriteJson(json, value.Schema);
            return;
        }

        json.Bool(value.Allows);
    }
}
