using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Schemas;
using Keelson.Validation.Apiextensions.Expressions;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// The schema of a definition's version: the part of OpenAPI that Kubernetes supports, structural, and with valid
/// defaults.
/// </summary>
internal static class SchemaRules
{
    private const string RootFields =
        "[Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern "
        + "MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example "
        + "XPreserveUnknownFields XValidations]";

    private static readonly string[] Types = ["array", "boolean", "integer", "number", "object", "string"];

    /// <summary>
    /// A status subresource is validated on its own, so nothing at the root may relate it to the rest.
    /// </summary>
    public static void CheckRoot(JSONSchemaProps root, bool hasStatus, FieldPath field, FieldFaults errors)
    {
        const string Why = "at the root of the schema if the status subresource is enabled";
        // Upstream names only the first such field, and these come before the type.
        bool hasIdentity = root is { Id.Length: > 0 } or { Schema.Length: > 0 } or { Ref: not null };
        if (hasStatus && !hasIdentity && root.Type is not ("" or "object"))
        {
            errors.Invalid(field.Child("type"), root.Type, $"only \"object\" is allowed as the type {Why}");
        }
        else if (hasStatus && (hasIdentity || RelatesFields(root)))
        {
            errors.Invalid(
                field, FieldValue.Of(root, JSONSchemaProps.WriteJson), $"only {RootFields} fields are allowed {Why}");
        }

        if (root.Nullable)
        {
            errors.Forbidden(field.Child("nullable"), "nullable cannot be true at the root");
        }
    }

    public static void Check(JSONSchemaProps root, FieldPath field, FieldFaults errors)
    {
        int start = errors.Count;
        Schema? compiled = FindUnreadable(root) is null && StructuralRules.Check(root, field, errors)
            ? new SchemaCompiler().Compile(root)
            : null;
        var defaults = new DefaultRules();
        if (compiled is not null)
        {
            defaults.Check(root.Default is null ? compiled : CompileAsResource(root), field, errors);
        }

        FieldFault[] ofDefaults = [.. errors.All.Skip(start)];
        Check(root, new SchemaLocation(field) { IsRoot = true }, errors);
        var sound = new ValidSchemaParts(errors.All.Skip(start).Where(static error => !error.IsTolerated))
        {
            // Errors that were cut off could be anywhere.
            IsEmpty = compiled is null || errors.IsFull,
            HasValidStructureAndDefaults = Array.TrueForAll(ofDefaults, static error => error.IsTolerated),
            DefaultErrors = ofDefaults.Except(defaults.Unpruned),
        };
        ExpressionRules.Check(compiled ?? new SchemaCompiler().Compile(root), field, sound, errors);
        string insideRootDefault = $"{field}.default.";
        errors.MarkStrict(start, error => error.Field.StartsWith(insideRootDefault, StringComparison.Ordinal)
            || error.Field.Contains(".metadata.managedFields[", StringComparison.Ordinal));
    }

    /// <summary>Why Kubernetes cannot even tell whether the schema is structural; null if it can.</summary>
    public static string? FindUnreadable(JSONSchemaProps root) => SchemaParts.All(root).Select(
        static part => part switch
        {
            { Id.Length: > 0 } => Unsupported("id"),
            { Schema.Length: > 0 } => Unsupported("schema"),
            { Ref.Length: > 0 } => Unsupported("$ref"),
            { PatternProperties.Count: > 0 } => Unsupported("patternProperties"),
            { Dependencies.Count: > 0 } => Unsupported("dependencies"),
            { AdditionalItems: not null } => Unsupported("additionalItems"),
            { Definitions.Count: > 0 } => Unsupported("definitions"),
            { XKubernetesPreserveUnknownFields: false } =>
                "internal error: 'x-kubernetes-preserve-unknown-fields' must be true or undefined",
            { Items.JSONSchemas.Count: > 0 } => "OpenAPIV3Schema 'items' must be a schema, but is an array",
            _ => null,
        }).FirstOrDefault(static why => why is not null);

    private static string Unsupported(string keyword) => $"OpenAPIV3Schema '{keyword}' is not supported";

    /// <summary>A default at the root is a whole object, which needs its apiVersion and kind.</summary>
    private static Schema CompileAsResource(JSONSchemaProps root)
    {
        JSONSchemaProps resource = root.Clone();
        resource.XKubernetesEmbeddedResource = true;
        return new SchemaCompiler().Compile(resource);
    }

    private static bool RelatesFields(JSONSchemaProps root) =>
        SchemaParts.Alternatives(root, FieldPath.Of("")).Any()
        || root is { Default: not null } or { Enum.Count: > 0 } or { MaxProperties: not null }
            or { MinProperties: not null } or { AdditionalProperties: not null } or { Nullable: true }
            or { XKubernetesEmbeddedResource: true } or { XKubernetesIntOrString: true }
            or { XKubernetesListType: not null } or { XKubernetesMapType: not null }
            or { XKubernetesListMapKeys.Count: > 0 } or { Dependencies: not null } or { AdditionalItems: not null }
            or { PatternProperties.Count: > 0 } or { Definitions.Count: > 0 };

    private static IEnumerable<(string Name, string Why)> FindUnsupported(JSONSchemaProps schema)
    {
        (string Name, bool IsSet)[] parts =
        [
            ("id", schema.Id.Length > 0), ("additionalItems", schema.AdditionalItems is not null),
            ("patternProperties", schema.PatternProperties is { Count: > 0 }),
            ("definitions", schema.Definitions is { Count: > 0 }), ("dependencies", schema.Dependencies is not null),
            ("$ref", schema.Ref is not null), ("items", schema.Items?.JSONSchemas is { Count: > 0 }),
        ];
        return parts.Where(static part => part.IsSet).Select(static part => (part.Name, part.Name == "items"
            ? "items must be a schema object and not an array"
            : $"{part.Name} is not supported"));
    }

    private static void Check(JSONSchemaProps schema, SchemaLocation location, FieldFaults errors)
    {
        FieldPath field = location.Field;
        CheckOwn(schema, location, errors);
        if (schema.AdditionalProperties?.Schema is { } values)
        {
            string? why = location.IsInMetadata ? "inside additionalProperties applying to object metadata" : null;
            Check(values, location.At(field.Child("additionalProperties"), why), errors);
        }

        foreach ((string name, JSONSchemaProps property) in schema.Properties ?? [])
        {
            bool isMeta = (location.IsRoot || schema.XKubernetesEmbeddedResource) && Schema.IsImplicit(name);
            SchemaLocation below = location.At(
                field.Child("properties").Key(name), isMeta && location.IsRoot ? $"in top-level {name}" : null);
            Check(property, below with { IsInMetadata = location.IsInMetadata || isMeta }, errors);
        }

        foreach ((JSONSchemaProps other, FieldPath own) in
            SchemaParts.Alternatives(schema, field).Concat(SchemaParts.Unsupported(schema, field)))
        {
            Check(other, location.At(own) with { IsAside = true }, errors);
        }

        if (location.IsAside)
        {
            ExpressionRules.CheckUnused(schema.XKubernetesValidations ?? [], field, errors);
        }

        if (schema.Items?.Schema is { } items)
        {
            Check(items, location.At(field.Child("items")), errors);
        }

        MergeMarkerRules.Check(schema, field, errors);
    }

    private static void CheckOwn(JSONSchemaProps schema, SchemaLocation location, FieldFaults errors)
    {
        FieldPath field = location.Field;
        if (schema.Type.Length > 0 && !Types.Contains(schema.Type))
        {
            errors.NotSupported(field.Child("type"), schema.Type, Types);
        }

        IEnumerable<(string Name, string? Why)> forbidden =
        [
            ("default", schema.Default is not null && location.NoDefaults is { } why ? $"must not be set {why}" : null),
            .. FindUnsupported(schema),
            ("type", schema.Type == "null" ? "type cannot be set to null, use nullable as an alternative" : null),
            ("x-kubernetes-embedded-resource", location.IsInMetadata && schema.XKubernetesEmbeddedResource
                ? "must not be used inside of resource meta"
                : null),
            ("uniqueItems", schema.UniqueItems
                ? "uniqueItems cannot be set to true since the runtime complexity becomes quadratic"
                : null),
            ("additionalProperties",
                schema is { Properties.Count: > 0, AdditionalProperties: { Allows: false } or { Schema: not null } }
                    ? "additionalProperties and properties are mutual exclusive"
                    : null),
        ];
        foreach ((string name, string? text) in forbidden.Where(static entry => entry.Why is not null))
        {
            errors.Forbidden(field.Child(name), text!);
        }

        if (schema.XKubernetesPreserveUnknownFields == false)
        {
            errors.Invalid(field.Child("x-kubernetes-preserve-unknown-fields"), false, "must be true or undefined");
        }
    }

    private sealed record SchemaLocation(FieldPath Field)
    {
        public bool IsRoot { get; init; }

        /// <summary>Below apiVersion, kind or metadata of an object.</summary>
        public bool IsInMetadata { get; init; }

        /// <summary>Outside the structure of values, where rules are never compiled.</summary>
        public bool IsAside { get; init; }

        /// <summary>Why there may be no defaults here; null if there may be.</summary>
        public string? NoDefaults { get; init; }

        public SchemaLocation At(FieldPath field, string? noDefaults = null) =>
            this with { Field = field, IsRoot = false, NoDefaults = noDefaults ?? NoDefaults };
    }
}
