using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>Schemas of values that have no type description.</summary>
internal static class PlainDefinitions
{
    public static void Write(JsonWriter json, string name, SpecificationVersion version)
    {
        bool isV3 = version == SpecificationVersion.Three;
        switch (name)
        {
            case DefinitionNames.Time or DefinitionNames.MicroTime:
                json.Text("description", "A moment, in the form of RFC 3339.");
                new ScalarForm("string", "date-time").Write(json);
                break;
            case DefinitionNames.Quantity:
                json.Text("description", "An amount with an optional unit, such as 500m, 2 or 1Gi.");
                WriteChoice(json, isV3 ? ["string", "number"] : []);
                break;
            case DefinitionNames.IntOrString:
                json.Text("description", "A number, or a text such as 25% or the name of a port.");
                json.Text("format", "int-or-string");
                WriteChoice(json, isV3 ? ["integer", "string"] : []);
                break;
            case DefinitionNames.RawExtension or DefinitionNames.FieldsV1 or DefinitionNames.Patch:
                json.Text("description", "An object with any content.");
                json.Text("type", "object");
                break;
            case DefinitionNames.Version:
                WriteVersion(json, isV3);
                break;
            default:
                json.Text("description", "Any value.");
                break;
        }
    }

    private static void WriteVersion(JsonWriter json, bool hasDefaults)
    {
        string[] required =
        [
            "major", "minor", "gitVersion", "gitCommit", "gitTreeState", "buildDate", "goVersion", "compiler",
            "platform",
        ];
        string[] optional = ["emulationMajor", "emulationMinor", "minCompatibilityMajor", "minCompatibilityMinor"];
        json.Text("description", "The server's version, and how it was built.");
        json.Text("type", "object");
        json.Texts("required", required);
        json.Object("properties", () => Array.ForEach([.. required, .. optional], name => json.Object(name, () =>
        {
            json.Text("type", "string");
            if (hasDefaults && required.Contains(name))
            {
                json.Text("default", "");
            }
        })));
    }

    /// <summary>OpenAPI 2 has no alternatives; it uses a string.</summary>
    private static void WriteChoice(JsonWriter json, IReadOnlyList<string> types)
    {
        if (types.Count == 0)
        {
            json.Text("type", "string");
            return;
        }

        json.Array("oneOf", types, type => json.Object(() => json.Text("type", type)));
    }
}
