using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Validation.Apiextensions;

/// <summary>What a schema says about merging: x-kubernetes-map-type, -list-type and -list-map-keys.</summary>
internal static class MergeMarkerRules
{
    private const string MapType = "x-kubernetes-map-type";
    private const string ListType = "x-kubernetes-list-type";
    private const string Keys = "x-kubernetes-list-map-keys";

    public static void Check(JSONSchemaProps schema, FieldPath field, FieldFaults errors)
    {
        if (schema.XKubernetesMapType is { } mapType)
        {
            RequireValue(schema.Type, "object", field.Child("type"), $"{MapType} is specified", errors);
            CheckChoice(mapType, field.Child(MapType), errors, "atomic", "granular");
        }

        if (schema.XKubernetesListType is { } listType)
        {
            RequireValue(schema.Type, "array", field.Child("type"), $"{ListType} is specified", errors);
            if (schema is { Type: "array", XKubernetesListType: "set", Items.Schema: { } items })
            {
                CheckItemsOfSet(items, field.Child("items"), errors);
            }

            CheckChoice(listType, field.Child(ListType), errors, "atomic", "set", "map");
        }

        if (schema.XKubernetesListMapKeys is { Count: > 0 })
        {
            RequireValue(
                schema.XKubernetesListType ?? "", "map", field.Child(ListType), $"{Keys} is non-empty", errors);
        }

        if (schema.XKubernetesListType == "map")
        {
            CheckMap(schema, field, errors);
        }

        if (schema is { XKubernetesListType: "set" or "map", Items.Schema: { } all })
        {
            CheckNothingMissing(schema, all, field.Child("items"), errors);
        }
    }

    /// <summary>Upstream's two errors for a value that must be a certain one: missing, or another.</summary>
    public static void RequireValue(string value, string wanted, FieldPath field, string condition, FieldFaults errors)
    {
        string text = $"must be {wanted} if {condition}";
        if (value.Length == 0)
        {
            errors.Required(field, text);
        }
        else if (value != wanted)
        {
            errors.Invalid(field, value, text);
        }
    }

    private static void CheckChoice(
        string value, FieldPath field, FieldFaults errors, params ReadOnlySpan<string> allowed)
    {
        if (!allowed.Contains(value))
        {
            errors.NotSupported(field, value, allowed);
        }
    }

    private static void CheckItemsOfSet(JSONSchemaProps items, FieldPath field, FieldFaults errors)
    {
        string? mark = items switch
        {
            { Type: "array", XKubernetesListType: not (null or "atomic") } => ListType,
            { Type: "object", XKubernetesMapType: not "atomic" } => MapType,
            _ => null,
        };
        if (mark is not null)
        {
            errors.Invalid(
                field.Child(mark), items.XKubernetesListType, $"must be atomic as item of a list with {ListType}=set");
        }
    }

    private static void CheckMap(JSONSchemaProps schema, FieldPath field, FieldFaults errors)
    {
        const string Why = $"if parent array's {ListType} is map";
        List<string> keys = schema.XKubernetesListMapKeys ?? [];
        if (keys.Count == 0)
        {
            errors.Required(field.Child(Keys), $"must not be empty if {ListType} is map");
        }

        FieldPath path = field.Child("items");
        if (schema.Items is null)
        {
            errors.Required(path, $"must have a schema if {ListType} is map");
            return;
        }

        if (schema.Items.Schema is not { } items)
        {
            FieldValue several = FieldValue.Of(schema.Items, JSONSchemaPropsOrArray.WriteJson);
            errors.Invalid(path, several, $"must only have a single schema if {ListType} is map");
            return;
        }

        errors.InvalidIf(path.Child("type"), items.Type, items.Type == "object" ? null : $"must be object {Why}");
        HashSet<string> seen = [];
        foreach (string key in items.Type == "object" ? keys : [])
        {
            JSONSchemaProps? property = items.Properties?.GetValueOrDefault(key);
            if (property is null)
            {
                errors.Invalid(field.Child(Keys), keys, "entries must all be names of item properties");
            }
            else if (property.Type is "array" or "object")
            {
                errors.Invalid(
                    path.Child("properties").Key(key).Child("type"), items.Type, $"must be a scalar type {Why}");
            }

            if (!seen.Add(key))
            {
                errors.Invalid(field.Child(Keys), keys, "must not contain duplicate entries");
            }
        }
    }

    /// <summary>The key fields must be present in every item.</summary>
    private static void CheckNothingMissing(
        JSONSchemaProps list, JSONSchemaProps items, FieldPath field, FieldFaults errors)
    {
        const string Why = $"this property is in {Keys}, so it";
        if (items.Nullable)
        {
            errors.Forbidden(
                field.Child("nullable"), $"cannot be nullable when {ListType} is {list.XKubernetesListType}");
        }

        HashSet<string> required = [.. items.Required ?? []];
        foreach (string key in list.XKubernetesListType == "map" ? list.XKubernetesListMapKeys ?? [] : [])
        {
            JSONSchemaProps? property = items.Properties?.GetValueOrDefault(key);
            FieldPath path = field.Child("properties").Key(key);
            if (property is { Default: null } && !required.Contains(key))
            {
                errors.Required(path.Child("default"), $"{Why} must have a default or be a required property");
            }

            if (property is { Nullable: true })
            {
                errors.Forbidden(path.Child("nullable"), $"{Why} cannot be nullable");
            }
        }
    }
}
