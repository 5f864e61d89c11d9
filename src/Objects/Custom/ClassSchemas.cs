using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Objects.Custom;

/// <summary>
/// Makes structural schemas of the types that System.Text.Json reads and writes. Its own exporter describes the
/// scalars; for the rest it uses references and lists of types, which a definition may not have.
/// </summary>
internal sealed class ClassSchemas(JsonSerializerOptions options)
{
    private readonly HashSet<Type> _entered = [];

    /// <summary>The printer columns of the fields that declare one.</summary>
    public List<CustomResourceColumnDefinition> Columns { get; } = [];

    /// <param name="type">The options know it.</param>
    /// <param name="path">Leads to its values in an object: ".spec".</param>
    public JSONSchemaProps Of(Type type, string path)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        // No schema can contain itself.
        if (!_entered.Add(type))
        {
            return new JSONSchemaProps { XKubernetesPreserveUnknownFields = true };
        }

        JsonTypeInfo info = options.GetTypeInfo(type);
        JSONSchemaProps schema = info.Kind switch
        {
            JsonTypeInfoKind.Object => OfObject(info, path),
            JsonTypeInfoKind.Enumerable =>
                new() { Type = "array", Items = new() { Schema = Of(info.ElementType!, $"{path}[*]") } },
            JsonTypeInfoKind.Dictionary => new()
            {
                Type = "object",
                AdditionalProperties = new() { Allows = true, Schema = Of(info.ElementType!, $"{path}.*") },
            },
            _ => OfScalar(info),
        };
        _entered.Remove(type);
        return schema;
    }

    private static JSONSchemaProps OfScalar(JsonTypeInfo info)
    {
        var exported = info.GetJsonSchemaAsNode() as JsonObject;
        JsonNode[] values = [.. (exported?["enum"] as JsonArray ?? []).OfType<JsonNode>()];
        string? type = exported?["type"] is JsonArray several ? (string?)several[0] : (string?)exported?["type"];
        if (type is null && values.Length == 0)
        {
            return new JSONSchemaProps { XKubernetesPreserveUnknownFields = true };
        }

        return new JSONSchemaProps
        {
            Type = type ?? "string",
            Format = info.Type == typeof(int) ? "int32"
                : info.Type == typeof(long) ? "int64"
                : info.Type == typeof(byte[]) ? "byte"
                : (string?)exported!["format"] ?? "",
            Enum = [.. values.Select(static value => RawJson.Parse(Encoding.UTF8.GetBytes(value.ToJsonString()))!)],
        };
    }

    private static CustomFieldAttribute? Find(ICustomAttributeProvider? member) =>
        member?.GetCustomAttributes(typeof(CustomFieldAttribute), inherit: true).Cast<CustomFieldAttribute>()
            .FirstOrDefault();

    private JSONSchemaProps OfObject(JsonTypeInfo info, string path)
    {
        var schema = new JSONSchemaProps { Type = "object", Properties = [], Required = [] };
        // A property that JSON ignores has no getter.
        foreach (JsonPropertyInfo property in info.Properties.Where(static property => property.Get is not null))
        {
            string fieldPath = $"{path}.{property.Name}";
            JSONSchemaProps field = schema.Properties[property.Name] = Of(property.PropertyType, fieldPath);
            JsonParameterInfo? parameter = property.AssociatedParameter;
            if (parameter is { HasDefaultValue: true, DefaultValue: { } given })
            {
                field.Default = RawJson.Parse(
                    JsonSerializer.SerializeToUtf8Bytes(given, options.GetTypeInfo(property.PropertyType)));
            }
            else if (property.IsRequired
                || parameter is { HasDefaultValue: false, IsNullable: false, IsMemberInitializer: false })
            {
                schema.Required.Add(property.Name);
            }

            if ((Find(property.AttributeProvider) ?? Find(parameter?.AttributeProvider)) is { } marks)
            {
                Mark(field, marks, fieldPath);
            }
        }

        return schema;
    }

    private void Mark(JSONSchemaProps field, CustomFieldAttribute marks, string path)
    {
        field.Description = marks.Description;
        field.Pattern = marks.Pattern;
        field.Minimum = double.IsFinite(marks.Minimum) ? marks.Minimum : null;
        field.Maximum = double.IsFinite(marks.Maximum) ? marks.Maximum : null;
        long? max = marks.MaxLength > 0 ? marks.MaxLength : null;
        field.MaxLength = field.Type == "string" ? max : null;
        field.MaxItems = field.Type == "array" ? max : null;
        field.MaxProperties = field.Type == "object" ? max : null;
        field.XKubernetesValidations = marks.Rule.Length > 0 ? [new() { Rule = marks.Rule }] : null;
        if (marks.ListKey.Length > 0)
        {
            (field.XKubernetesListType, field.XKubernetesListMapKeys) = ("map", [marks.ListKey]);
            // A key must be required, or have a default.
            if (field.Items?.Schema is { Required: { } required } item && !required.Contains(marks.ListKey)
                && item.Properties!.GetValueOrDefault(marks.ListKey) is { Default: null })
            {
                required.Add(marks.ListKey);
            }
        }

        if (marks.Column.Length > 0)
        {
            string type = field.Format == "date-time" ? "date"
                : field.Type is "integer" or "number" or "boolean" ? field.Type
                : "string";
            Columns.Add(new() { Name = marks.Column, Type = type, JsonPath = path, Description = marks.Description });
        }
    }
}
