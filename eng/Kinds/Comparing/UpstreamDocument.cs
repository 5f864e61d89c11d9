using System.Text.Json.Nodes;

namespace Keelson.Kinds.Comparing;

/// <summary>
/// Reads types from Kubernetes' OpenAPI documents: version 2 (swagger.json), or version 3, which a server publishes for
/// each group and which also has defaults and allowed values.
/// </summary>
internal static class UpstreamDocument
{
    private const string MergeKey = "x-kubernetes-patch-merge-key";
    private const string Strategy = "x-kubernetes-patch-strategy";
    private const string ListType = "x-kubernetes-list-type";
    private const string ListKeys = "x-kubernetes-list-map-keys";
    private const string MapType = "x-kubernetes-map-type";
    private const string Kinds = "x-kubernetes-group-version-kind";

    /// <summary>Definitions that correspond to scalar types of descriptions.</summary>
    private static readonly Dictionary<string, string> Scalars = new()
    {
        ["Time"] = "time",
        ["MicroTime"] = "microTime",
        ["Quantity"] = "quantity",
        ["IntOrString"] = "intOrString",
        ["RawExtension"] = "json",
        ["FieldsV1"] = "json",
        ["JSON"] = "json",
        ["JSONSchemaPropsOrArray"] = "json",
        ["JSONSchemaPropsOrBool"] = "json",
        ["JSONSchemaPropsOrStringArray"] = "json",
    };

    /// <exception cref="FormatException">The document has no definitions.</exception>
    public static IEnumerable<UpstreamType> Read(JsonNode? document)
    {
        JsonNode? definitions = document?["definitions"] ?? document?["components"]?["schemas"];
        return definitions is JsonObject types
            ? types.Select(static each => (Key: TypeKey.Parse(each.Key), Type: each.Value!))
                .Where(static each => each.Key.IsVersioned && each.Type["properties"] is not null)
                .Select(static each => ReadType(each.Key, each.Type))
            : throw new FormatException("expected an OpenAPI document with definitions or components.schemas");
    }

    private static UpstreamType ReadType(TypeKey key, JsonNode type)
    {
        HashSet<string> required = [.. Texts(type["required"])];
        bool isKind = type[Kinds] is not null;
        Dictionary<string, FieldForm> fields = type["properties"]!.AsObject()
            .Where(field => !(isKind && field.Key is "apiVersion" or "kind"))
            .ToDictionary(
                static field => field.Key,
                field => ReadField(field.Value!) with { IsRequired = required.Contains(field.Key) });
        return new UpstreamType(key, isKind, fields);
    }

    private static FieldForm ReadField(JsonNode field) => new(TypeOf(field), MergingOf(field))
    {
        Default = DefaultOf(field["default"]),
        Allowed = Texts(field["enum"]),
    };

    private static string TypeOf(JsonNode value)
    {
        if ((value["$ref"] ?? value["allOf"]?[0]?["$ref"]) is { } reference)
        {
            string name = ((string)reference!).Split('.')[^1];
            return Scalars.GetValueOrDefault(name, name);
        }

        return ((string?)value["type"], (string?)value["format"]) switch
        {
            ("array", _) when value["items"] is { } items => $"[]{TypeOf(items)}",
            ("object", _) when value["additionalProperties"] is { } values => $"map[string]{TypeOf(values)}",
            ("boolean", _) => "bool",
            ("integer", var format) => format ?? "int64",
            ("number", _) => "double",
            ("string", "byte") => "bytes",
            ("string", _) => "string",
            _ => "json",
        };
    }

    private static string MergingOf(JsonNode field)
    {
        string strategy = (string?)field[Strategy] ?? "";
        string? patchKey = strategy.Contains("merge", StringComparison.Ordinal) ? (string?)field[MergeKey] ?? "" : null;
        string kind = (string?)field[ListType] ?? (string?)field[MapType] ?? "";
        return MergeMarkerText.Join(
            patchKey,
            strategy.Contains("retainKeys", StringComparison.Ordinal),
            Texts(field[ListKeys]),
            kind is "set" or "atomic" ? kind : "");
    }

    /// <summary>The documents also list zero values as defaults; they are ignored.</summary>
    private static string? DefaultOf(JsonNode? value) =>
        value?.ToString() is { Length: > 0 } text and not "0" and not "false" and not "{}" ? text : null;

    private static string[] Texts(JsonNode? list) =>
        [.. (list as JsonArray ?? []).Select(static item => (string?)item ?? "")];
}
