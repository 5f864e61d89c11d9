using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Validation.Apiextensions;

/// <summary>The schemas directly below one in a definition, each with its field path.</summary>
internal static class SchemaParts
{
    /// <summary>The schemas of the values in an object or a list.</summary>
    public static IEnumerable<(JSONSchemaProps Schema, FieldPath Field)> Members(
        JSONSchemaProps schema, FieldPath field)
    {
        if (schema.AdditionalProperties?.Schema is { } values)
        {
            yield return (values, field.Child("additionalProperties"));
        }

        foreach ((string name, JSONSchemaProps property) in schema.Properties ?? [])
        {
            yield return (property, field.Child("properties").Key(name));
        }

        if (schema.Items?.Schema is { } items)
        {
            yield return (items, field.Child("items"));
        }
    }

    /// <summary>Further schemas of the same value: not, allOf, oneOf and anyOf.</summary>
    public static IEnumerable<(JSONSchemaProps Schema, FieldPath Field)> Alternatives(
        JSONSchemaProps schema, FieldPath field) =>
    [
        .. schema.Not is { } not ? [(not, field.Child("not"))] : Array.Empty<(JSONSchemaProps, FieldPath)>(),
        .. Listed(schema.AllOf, field, "allOf"),
        .. Listed(schema.OneOf, field, "oneOf"),
        .. Listed(schema.AnyOf, field, "anyOf"),
    ];

    /// <summary>In keywords that Kubernetes refuses, but whose schemas it validates all the same.</summary>
    public static IEnumerable<(JSONSchemaProps Schema, FieldPath Field)> Unsupported(
        JSONSchemaProps schema, FieldPath field) =>
    [
        .. from each in schema.Definitions ?? [] select (each.Value, field.Child("definitions").Key(each.Key)),
        .. Listed(schema.Items?.JSONSchemas, field, "items"),
        .. from each in schema.Dependencies ?? []
           where each.Value.Schema is not null
           select (each.Value.Schema, field.Child("dependencies").Key(each.Key)),
    ];

    /// <summary>A schema and all below it, at any depth.</summary>
    public static IEnumerable<JSONSchemaProps> All(JSONSchemaProps root)
    {
        var field = FieldPath.Of("");
        Queue<JSONSchemaProps> waiting = new([root]);
        while (waiting.TryDequeue(out JSONSchemaProps? schema))
        {
            yield return schema;
            foreach ((JSONSchemaProps below, _) in Members(schema, field).Concat(Alternatives(schema, field)))
            {
                waiting.Enqueue(below);
            }
        }
    }

    /// <summary>Whether a list of alternatives is exactly "an integer or a string".</summary>
    public static bool IsIntOrString(List<JSONSchemaProps>? anyOf) =>
        anyOf is [var first, var second] && IsOnly(first, "integer") && IsOnly(second, "string");

    private static bool IsOnly(JSONSchemaProps schema, string type) => schema.DeepEquals(new JSONSchemaProps
    {
        Type = type,
        Example = schema.Example,
        ExternalDocs = schema.ExternalDocs,
        AdditionalProperties = schema.AdditionalProperties is { Allows: false } none ? none : null,
    });

    private static IEnumerable<(JSONSchemaProps, FieldPath)> Listed(
        List<JSONSchemaProps>? all, FieldPath field, string name) =>
        all is null ? [] : all.Select((one, index) => (one, field.Child(name).At(index)));
}
