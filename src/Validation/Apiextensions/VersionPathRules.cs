using Keelson.Objects.ApiextensionsV1;
using Keelson.Validation.Apiextensions.Expressions;

namespace Keelson.Validation.Apiextensions;

/// <summary>The parts of a definition's version that point into its objects.</summary>
internal static class VersionPathRules
{
    private const int SelectableMax = 8;
    private const string NoSimplePath = "must be a simple json path starting with .";

    private static readonly string[] ColumnTypes = ["boolean", "date", "integer", "number", "string"];

    private static readonly string[] ColumnFormats =
        ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];

    public static void CheckScale(CustomResourceSubresourceScale scale, FieldPath field, FieldFaults errors)
    {
        CheckBelow(scale.SpecReplicasPath, field.Child("specReplicasPath"), errors, ".spec");
        CheckBelow(scale.StatusReplicasPath, field.Child("statusReplicasPath"), errors, ".status");
        if (scale.LabelSelectorPath is { Length: > 0 } selector)
        {
            CheckBelow(selector, field.Child("labelSelectorPath"), errors, ".spec", ".status");
        }
    }

    public static void CheckColumns(List<CustomResourceColumnDefinition> columns, FieldPath field, FieldFaults errors)
    {
        foreach ((int index, CustomResourceColumnDefinition column) in columns.Index())
        {
            FieldPath fieldPath = field.At(index);
            if (column.Name.Length == 0)
            {
                errors.Required(fieldPath.Child("name"));
            }

            if (column.Type.Length == 0)
            {
                errors.Required(fieldPath.Child("type"), OneOf(ColumnTypes));
            }

            CheckChoice(column.Type, ColumnTypes, fieldPath.Child("type"), errors);
            CheckChoice(column.Format, ColumnFormats, fieldPath.Child("format"), errors);
            CheckBelow(column.JsonPath, fieldPath.Child("JSONPath"), errors);
        }
    }

    public static void CheckSelectable(CustomResourceDefinitionVersion version, FieldPath field, FieldFaults errors)
    {
        if (version is { SelectableFields.Count: > 0, Schema: null or { OpenAPIV3Schema: null } })
        {
            errors.Invalid(field, "", "may only be set when validations.schema is included");
            return;
        }

        HashSet<string> seen = [];
        foreach ((int index, SelectableField selectable) in (version.SelectableFields ?? []).Index())
        {
            (FieldPath fieldPath, string path) = (field.At(index).Child("jsonPath"), selectable.JsonPath);
            if (errors.Require(fieldPath, path)
                && CheckSelectable(path, version.Schema?.OpenAPIV3Schema, fieldPath, errors) && !seen.Add(path))
            {
                errors.Duplicate(fieldPath, path);
            }
        }

        if (seen.Count > SelectableMax)
        {
            errors.TooMany(field, seen.Count, SelectableMax);
        }
    }

    /// <summary>False if the path leads nowhere.</summary>
    private static bool CheckSelectable(string path, JSONSchemaProps? schema, FieldPath field, FieldFaults errors)
    {
        foreach (string[] step in RuleFieldPath.Token().Matches(path).Select(static token => token.Value).Chunk(2))
        {
            schema = schema?.Properties is { Count: > 0 } named
                ? named.GetValueOrDefault(step[^1])
                : schema?.AdditionalProperties?.Schema;
            string? wrong = step[0] == "[" ? "array notation is not allowed"
                : step[0] != "." ? $"expected [ or . but got: {step[0]}"
                : step.Length == 1 ? "unexpected end of JSON path"
                : schema is null ? "does not refer to a valid field"
                : null;
            if (wrong is not null)
            {
                FieldFaults target = step is ["."] ? errors.Strict : errors;
                target.Invalid(field, path, $"is an invalid path: {wrong}");
                return false;
            }
        }

        const string WrongType = "must point to a field of type string, boolean or integer. Enum string fields and "
            + "strings with formats are allowed.";
        bool isInMetadata = path.Split('.')[1] == "metadata";
        errors.InvalidIf(field, path, isInMetadata ? "must not point to fields in metadata" : null);
        errors.InvalidIf(field, path, schema!.Type is "string" or "boolean" or "integer" ? null : WrongType);
        return true;
    }

    private static void CheckBelow(string path, FieldPath field, FieldFaults errors, params string[] roots)
    {
        if (path.Length == 0)
        {
            errors.Required(field);
        }
        else if (path[0] != '.')
        {
            errors.Invalid(field, path, NoSimplePath);
        }
        else if (roots.Length > 0 && !roots.Any(root => path.StartsWith($"{root}.", StringComparison.Ordinal)))
        {
            string either = roots.Length > 1 ? "either " : "";
            errors.Invalid(field, path, $"should be a json path under {either}{string.Join(" or ", roots)}");
        }
    }

    private static void CheckChoice(string value, string[] allowed, FieldPath field, FieldFaults errors) =>
        errors.InvalidIf(field, value, value.Length == 0 || allowed.Contains(value) ? null : OneOf(allowed));

    private static string OneOf(string[] allowed) => $"must be one of {string.Join(',', allowed)}";
}
