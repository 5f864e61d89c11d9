using Keelson.Objects.ApiextensionsV1;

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
            errors.Invalid(field, "", field.ToString() == "spec.selectableFields"
                ? "may only be set when validations.schema is included"
                : "may only be set when `version.schema.openAPIV3Schema` is not included");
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
        string[] steps = path.Split('[', ']')[0].Split('.');
        bool isCutOff = path.EndsWith('.') && path.AsSpan().IndexOfAny('[', ']') < 0;
        foreach (string name in steps.Skip(1).SkipLast(isCutOff ? 1 : 0))
        {
            schema = schema?.Properties is { Count: > 0 } named
                ? named.GetValueOrDefault(name)
                : schema?.AdditionalProperties?.Schema;
        }

        string? wrong = steps[0].Length > 0 ? $"expected [ or . but got: {steps[0]}"
            : schema is null ? "does not refer to a valid field"
            : path.Contains('[', StringComparison.Ordinal) ? "array notation is not allowed"
            : path.Contains(']', StringComparison.Ordinal) ? "expected [ or . but got: ]"
            : isCutOff ? "unexpected end of JSON path"
            : null;
        if (wrong is not null)
        {
            errors.Invalid(field, path, $"is an invalid path: {wrong}");
            return false;
        }

        const string WrongType = "must point to a field of type string, boolean or integer. Enum string fields and "
            + "strings with formats are allowed.";
        errors.InvalidIf(field, path, steps[1] == "metadata" ? "must not point to fields in metadata" : null);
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
