using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Objects.Custom;

/// <summary>
/// Makes structural schemas of the types that System.Text.Json reads and writes. Its own exporter knows the
/// enums; for the rest it uses references and lists of types, which a definition may not have.
/// </summary>
internal sealed class ClassSchemas(JsonSerializerOptions options)
{
    private readonly HashSet<Type> _entered = [];

    /// <summary>The printer columns of the fields that declare one.</summary>
    public List<CustomResourceColumnDefinition> Columns { get; } = [];

    /// <param name="type">A type that the serializer's options know.</param>
    /// <param name="path">Leads to its values in an object: ".spec".</param>
    public JSONSchemaProps Of(Type type, string path)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        // No schema can contain itself.
        if (!_entered.Add(type))
        {
            return ScalarSchemas.Anything();
        }

        JsonTypeInfo info = options.GetTypeInfo(type);
        JSONSchemaProps schema = info.Kind switch
        {
            JsonTypeInfoKind.Object => OfObject(info, path),
            JsonTypeInfoKind.Enumerable => ScalarSchemas.ListOf(OfElement(info, $"{path}[*]")),
            JsonTypeInfoKind.Dictionary => ScalarSchemas.MapOf(OfElement(info, $"{path}.*")),
            _ => OfScalar(info),
        };
        _entered.Remove(type);
        return schema;
    }

    private static JSONSchemaProps OfScalar(JsonTypeInfo info)
    {
        Type own = Nullable.GetUnderlyingType(info.Type) ?? info.Type;
        if (info.Converter is ITableConverter builtIn)
        {
            return builtIn.Table is { } table ? BuiltInSchemas.Of(table)
                : ScalarSchemas.Find(own) ?? ScalarSchemas.Anything();
        }

        var exported = info.GetJsonSchemaAsNode() as JsonObject;
        JsonNode[] values = [.. (exported?["enum"] as JsonArray ?? []).OfType<JsonNode>()];
        string? type = exported?["type"] is JsonArray several ? (string?)several[0] : (string?)exported?["type"];
        if (values.Length > 0)
        {
            return new JSONSchemaProps
            {
                Type = type ?? "string",
                Enum = [.. values.Select(static value => RawJson.Parse(Encoding.UTF8.GetBytes(value.ToJsonString()))!)],
            };
        }

        // Nothing is known of what a program's own converter writes.
        return type is null ? ScalarSchemas.Anything()
            : own.IsEnum && type == "string" ? OfFlags(own, info)
            : ScalarSchemas.Find(own.IsEnum ? Enum.GetUnderlyingType(own) : own) ?? new() { Type = type };
    }

    private static JSONSchemaProps OfFlags(Type type, JsonTypeInfo info)
    {
        string names = string.Join('|', Enum.GetValuesAsUnderlyingType(type).Cast<object>().Select(value =>
            Regex.Escape($"{JsonSerializer.SerializeToElement(Enum.ToObject(type, value), info)}")));
        return ScalarSchemas.Text($"({names})(, ?({names}))*");
    }

    private static CustomFieldAttribute? Find(ICustomAttributeProvider? member) =>
        member?.GetCustomAttributes(typeof(CustomFieldAttribute), inherit: true).Cast<CustomFieldAttribute>()
            .FirstOrDefault();

    private JSONSchemaProps OfElement(JsonTypeInfo collection, string path)
    {
        JSONSchemaProps schema = Of(collection.ElementType!, path);
        schema.Nullable = Nullable.GetUnderlyingType(collection.ElementType!) is not null;
        return schema;
    }

    private JSONSchemaProps OfObject(JsonTypeInfo info, string path)
    {
        var schema = new JSONSchemaProps { Type = "object", Properties = [], Required = [] };
        if (info.PolymorphismOptions is not null || info.Properties.Any(static property => property.IsExtensionData))
        {
            // The server must not prune the fields of derived types, or those that the class collects.
            schema.XKubernetesPreserveUnknownFields = true;
        }

        // A property that JSON ignores has no getter.
        foreach (JsonPropertyInfo property in info.Properties
            .Where(static property => property is { Get: { }, IsExtensionData: false }))
        {
            string fieldPath = $"{path}.{property.Name}";
            JsonTypeInfo ofValue = PropertyContracts.InfoOf(property);
            JSONSchemaProps field = schema.Properties[property.Name] =
                property.CustomConverter is null ? Of(property.PropertyType, fieldPath) : OfScalar(ofValue);
            JsonParameterInfo? parameter = property.AssociatedParameter;
            if (parameter is { HasDefaultValue: true, DefaultValue: { } given })
            {
                field.Default = RawJson.Parse(JsonSerializer.SerializeToUtf8Bytes(given, ofValue));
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
        // The attribute narrows what the type admits, and never widens it.
        if (marks.Pattern.Length > 0)
        {
            field.AllOf = field.Pattern.Length > 0 ? [new() { Pattern = field.Pattern }] : null;
            field.Pattern = marks.Pattern;
        }

        if (marks.Minimum > (field.Minimum ?? double.NegativeInfinity))
        {
            field.Minimum = marks.Minimum;
        }

        if (marks.Maximum < (field.Maximum ?? double.PositiveInfinity))
        {
            field.Maximum = marks.Maximum;
        }

        long? max = marks.MaxLength > 0 ? marks.MaxLength : null;
        field.MaxLength = field.Type == "string" || field.XKubernetesIntOrString ? max : null;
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
