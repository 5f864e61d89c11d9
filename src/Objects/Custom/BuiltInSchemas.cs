using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Custom;

/// <summary>
/// The schema of a built-in type inside a custom resource. No field is required, since operators take partial templates
/// and complete them.
/// </summary>
internal static class BuiltInSchemas
{
    public static JSONSchemaProps Of(TypeTable table) => Of(table, []);

    private static JSONSchemaProps Of(TypeTable table, TypeTable[] outer)
    {
        if (outer.Contains(table))
        {
            return ScalarSchemas.Anything();
        }

        Dictionary<string, JSONSchemaProps> properties =
            table.Fields.ToDictionary(static field => field.Name, field => Of(field, [.. outer, table]));
        // A whole object, such as a claim's template, is written with its kind.
        foreach (string name in table.Find("metadata") is null ? [] : (string[])["apiVersion", "kind"])
        {
            properties.TryAdd(name, new() { Type = "string" });
        }

        return new JSONSchemaProps { Type = "object", Properties = properties, Required = [] };
    }

    private static JSONSchemaProps Of(FieldRow field, TypeTable[] outer)
    {
        JSONSchemaProps value = field.Type switch
        {
            FieldType.Object => Of(field.Object!, outer),
            FieldType.Text => Of<string>(),
            FieldType.Bool => Of<bool>(),
            FieldType.Int32 => Of<int>(),
            FieldType.Int64 => Of<long>(),
            FieldType.Double => Of<double>(),
            FieldType.Bytes => Of<byte[]>(),
            FieldType.Time => Of<DateTimeOffset>(),
            FieldType.MicroTime => ScalarSchemas.Time(@"\.\d{6}"),
            FieldType.Quantity => Of<Quantity>(),
            FieldType.IntOrString => Of<IntOrString>(),
            FieldType.Strings => ScalarSchemas.ListOf(Of<string>()),
            _ => ScalarSchemas.Anything(),
        };
        return field.Shape switch
        {
            FieldShape.List => ScalarSchemas.ListOf(value),
            FieldShape.Map => ScalarSchemas.MapOf(value),
            _ => value,
        };
    }

    private static JSONSchemaProps Of<T>() => ScalarSchemas.Find(typeof(T))!;
}
