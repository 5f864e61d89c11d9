using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// A structural schema gives the type of every value outside of allOf, anyOf, oneOf and not, and only value constraints
/// inside of them (apiextensions-apiserver, pkg/apiserver/schema: validation.go, complete.go).
/// </summary>
internal sealed class StructuralRules
{
    private const string Embedded = "x-kubernetes-embedded-resource";
    private const string Preserves = "x-kubernetes-preserve-unknown-fields";
    private const string IntOrString = "x-kubernetes-int-or-string";
    private const string Root = "at the root";

    private readonly FieldFaults _errors = new();

    /// <summary>Why a stored definition is not structural, which v1beta1 allowed; empty if it is.</summary>
    public static string ViolationsOf(CustomResourceDefinitionSpec spec)
    {
        var errors = new FieldFaults();
        FieldPath field = FieldPath.Of("spec");
        if (spec.PreserveUnknownFields)
        {
            errors.Invalid(field.Child("preserveUnknownFields"), true, "must be false");
        }

        foreach ((int index, CustomResourceDefinitionVersion version) in (spec.Versions ?? []).Index())
        {
            if (version.Schema?.OpenAPIV3Schema is { } schema)
            {
                Check(schema, field.Child("versions").At(index).Child("schema").Child("openAPIV3Schema"), errors);
            }
        }

        string text = string.Join(", ", errors.All.Select(static error => $"{error.Field}: {error.Message}"));
        return errors.Count > 1 ? $"[{text}]" : text;
    }

    /// <summary>True if the schema is structural. Errors are sorted, as upstream's are.</summary>
    public static bool Check(JSONSchemaProps root, FieldPath field, FieldFaults errors)
    {
        var rules = new StructuralRules();
        rules.Check(root, field, Root);
        rules.CheckComplete(root, root, field, field);
        foreach (FieldFault error in rules._errors.All.OrderBy(
            static error => $"{error.Field}: {error.Message}", StringComparer.Ordinal))
        {
            errors.Add(error);
        }

        return rules._errors.Count == 0;
    }

    /// <summary>The fields that are not allowed in an alternative, and what each must be instead.</summary>
    private static IEnumerable<(string Name, string Wanted)> FindStructure(JSONSchemaProps schema)
    {
        (string Name, string Wanted, bool IsSet)[] parts =
        [
            ("type", "empty", schema.Type.Length > 0),
            ("additionalProperties", "undefined", schema.AdditionalProperties is { Allows: true }),
            ("default", "undefined", schema.Default is not null),
            ("title", "empty", schema.Title.Length > 0),
            ("description", "empty", schema.Description.Length > 0),
            ("nullable", "false", schema.Nullable),
            (Preserves, "false", schema.XKubernetesPreserveUnknownFields == true),
            (Embedded, "false", schema.XKubernetesEmbeddedResource),
            (IntOrString, "false", schema.XKubernetesIntOrString),
            ("x-kubernetes-list-map-keys", "empty", schema.XKubernetesListMapKeys is { Count: > 0 }),
            ("x-kubernetes-list-type", "undefined", schema.XKubernetesListType is not null),
            ("x-kubernetes-map-type", "undefined", schema.XKubernetesMapType is not null),
            ("x-kubernetes-validations", "empty", schema.XKubernetesValidations is { Count: > 0 }),
        ];
        return parts.Where(static part => part.IsSet).Select(static part => (part.Name, part.Wanted));
    }

    private static bool RestrictsOnlyNames(JSONSchemaProps metadata)
    {
        JSONSchemaProps rest = metadata.Clone();
        rest.Properties?.Remove("name");
        rest.Properties?.Remove("generateName");
        (rest.Type, rest.Default, rest.Example, rest.ExternalDocs) = ("", null, null, null);
        return rest.DeepEquals(new JSONSchemaProps());
    }

    /// <param name="schema">Outside of all alternatives.</param>
    /// <param name="level">For the error of a missing type.</param>
    private void Check(JSONSchemaProps schema, FieldPath field, string level)
    {
        foreach ((JSONSchemaProps member, FieldPath own) in SchemaParts.Members(schema, field))
        {
            Check(
                member,
                own,
                member == schema.Items?.Schema ? "for specified array items" : "for specified object fields");
        }

        CheckType(schema, field, level);
        CheckLimits(schema, field, allowsIntOrString: true);
        if (level == Root || schema.XKubernetesEmbeddedResource)
        {
            CheckResource(schema, field, level == Root);
        }
    }

    private void CheckType(JSONSchemaProps schema, FieldPath field, string level)
    {
        if (schema is { Type: "array", Items.Schema: null } or { Type: "array", Items: null })
        {
            _errors.Required(field.Child("items"), "must be specified");
        }

        bool preserves = schema.XKubernetesPreserveUnknownFields == true;
        if (schema.XKubernetesEmbeddedResource)
        {
            MergeMarkerRules.RequireValue(schema.Type, "object", field.Child("type"), $"{Embedded} is true", _errors);
        }
        else if (schema.Type.Length == 0 && !schema.XKubernetesIntOrString && !preserves)
        {
            _errors.Required(field.Child("type"), $"must not be empty {level}");
        }

        if (schema.XKubernetesIntOrString && preserves)
        {
            _errors.Invalid(field.Child(Preserves), true, $"must be false if {IntOrString} is true");
        }

        if (schema is { XKubernetesIntOrString: true, XKubernetesEmbeddedResource: true })
        {
            _errors.Invalid(field.Child(Embedded), true, $"must be false if {IntOrString} is true");
        }
    }

    /// <summary>The schema of a whole Kubernetes object.</summary>
    private void CheckResource(JSONSchemaProps schema, FieldPath field, bool isRoot)
    {
        if (schema.AdditionalProperties is not null && isRoot)
        {
            _errors.Forbidden(field.Child("additionalProperties"), $"must not be used {Root}");
        }

        if (schema is { AdditionalProperties: not null, XKubernetesEmbeddedResource: true })
        {
            _errors.Forbidden(field.Child("additionalProperties"), $"must not be used if {Embedded} is set");
        }

        if (isRoot && schema.Type is not ("" or "object"))
        {
            _errors.Invalid(field.Child("type"), schema.Type, "must be object at the root");
        }

        FieldPath properties = field.Child("properties");
        foreach ((string name, string type) in (ReadOnlySpan<(string, string)>)
            [("kind", "string"), ("apiVersion", "string"), ("metadata", "object")])
        {
            if (schema.Properties?.GetValueOrDefault(name) is { } own && own.Type != type)
            {
                _errors.Invalid(properties.Key(name).Child("type"), own.Type, $"must be {type}");
            }
        }

        if (isRoot && schema.Properties?.GetValueOrDefault("metadata") is { } metadata && !RestrictsOnlyNames(metadata))
        {
            _errors.Forbidden(
                properties.Key("metadata"),
                "must not specify anything other than name and generateName, but metadata is implicitly specified");
        }

        if (schema is { XKubernetesEmbeddedResource: true, XKubernetesPreserveUnknownFields: not true }
            and not { Properties.Count: > 0 })
        {
            _errors.Required(properties, $"must not be empty if {Embedded} is true without {Preserves}");
        }
    }

    /// <summary>
    /// The only types allowed in alternatives are "an integer or a string" in anyOf, directly or in the first entry of
    /// allOf.
    /// </summary>
    private void CheckLimits(JSONSchemaProps schema, FieldPath field, bool allowsIntOrString, bool isNested = false)
    {
        bool skipsAnyOf = allowsIntOrString && SchemaParts.IsIntOrString(schema.AnyOf);
        foreach ((JSONSchemaProps alternative, FieldPath own) in SchemaParts.Alternatives(schema, field))
        {
            if (!skipsAnyOf || !schema.AnyOf!.Contains(alternative))
            {
                CheckAlternative(alternative, own, !isNested && schema.AllOf?.FirstOrDefault() == alternative);
            }
        }

        if (schema.Pattern.Length > 0 && Patterns.Validate(schema.Pattern) is { } error)
        {
            _errors.Invalid(
                field.Child("pattern"), schema.Pattern, $"must be a valid regular expression, but isn't: {error}");
        }
    }

    private void CheckAlternative(JSONSchemaProps schema, FieldPath field, bool allowsIntOrString)
    {
        CheckLimits(schema, field, allowsIntOrString, isNested: true);
        foreach ((JSONSchemaProps member, FieldPath own) in SchemaParts.Members(schema, field)
            .Where(part => part.Schema != schema.AdditionalProperties?.Schema))
        {
            CheckAlternative(member, own, allowsIntOrString: false);
        }

        foreach ((string name, string wanted) in FindStructure(schema))
        {
            _errors.Forbidden(field.Child(name), $"must be {wanted} to be structural");
        }

        if (schema.Properties?.ContainsKey("metadata") == true)
        {
            _errors.Forbidden(field.Child("properties").Key("metadata"), "must not be specified in a nested context");
        }
    }

    /// <summary>What the root's alternatives name must be declared outside of them.</summary>
    private void CheckComplete(JSONSchemaProps named, JSONSchemaProps? declared, FieldPath from, FieldPath field)
    {
        if (declared is null)
        {
            _errors.Required(field, $"because it is defined in {from}");
            return;
        }

        foreach ((JSONSchemaProps alternative, FieldPath own) in SchemaParts.Alternatives(named, from))
        {
            CheckComplete(alternative, declared, own, field);
        }

        if (named == declared)
        {
            return;
        }

        if (named.Items?.Schema is { } items)
        {
            CheckComplete(items, declared.Items?.Schema, from.Child("items"), field.Child("items"));
        }

        foreach ((string name, JSONSchemaProps property) in named.Properties ?? [])
        {
            CheckComplete(
                property,
                declared.Properties?.GetValueOrDefault(name),
                from.Child("properties").Key(name),
                field.Child("properties").Key(name));
        }
    }
}
