using System.Text.Json;
using Keelson.Objects.Schemas;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// Whether an applied configuration can be merged: its fields are declared, its values have their types, and the items
/// of its lists can be told apart (structured-merge-diff, typed/validate.go).
/// </summary>
internal sealed class ValueCheck
{
    /// <summary>The check stops when the errors reach this length: each repeats its whole path.</summary>
    private const int CharactersMax = 16 * 1024;

    private readonly List<string> _path = [];
    private readonly List<string> _errors = [];
    private int _characters;

    /// <summary>Null if the value is right.</summary>
    public static string? Validate(JsonElement value, MergeType type)
    {
        var check = new ValueCheck();
        check.Visit(value, type);
        return check._errors switch
        {
            [] => null,
            [var only] => only,
            var all => $"errors:\n  {string.Join("\n  ", all)}",
        };
    }

    private static string? MismatchOf(JsonElement value, Schema schema)
    {
        string? expected = (schema.Type, value.ValueKind) switch
        {
            (_, JsonValueKind.Null) or (SchemaType.Any, _) => null,
            // The value's schema names no type, so only decoding refuses a list or a map.
            (SchemaType.IntOrString, _) when schema.Format != Schema.QuantityFormat => null,
            (SchemaType.Object, var found) => found == JsonValueKind.Object ? null : "map",
            (SchemaType.Array, var found) => found == JsonValueKind.Array ? null : "list",
            (SchemaType.Integer or SchemaType.Number, var found) =>
                found == JsonValueKind.Number ? null : "numeric (int or float)",
            (SchemaType.Boolean, var found) => found is JsonValueKind.True or JsonValueKind.False ? null : "boolean",
            (SchemaType.String, var found) when schema.Format is "" or "byte" =>
                found == JsonValueKind.String ? null : "string",
            (_, var found) => found is JsonValueKind.Object or JsonValueKind.Array ? "any scalar" : null,
        };
        return expected is null ? null : $"expected {expected}, got {Describe(value)}";
    }

    private static string Describe(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "a map",
        JsonValueKind.Array => "a list",
        _ => value.GetRawText(),
    };

    private static string? ValidateItem(JsonElement item, Schema list, string step) =>
        (list.ListType, item.ValueKind) switch
        {
            (ListType.Set, JsonValueKind.Null) =>
                "associative list without keys has an element that's an explicit null",
            (ListType.Set, _) => null,
            (_, JsonValueKind.Null) => "associative list with keys may not have a null element",
            (_, not JsonValueKind.Object) => "associative list with keys may not have non-map elements",
            _ when step == "k:{}" => "associative list with keys has an element that omits all key fields "
                + $"[{string.Join(' ', list.ListKeys.Select(GoStrings.Quote))}] (and doesn't have default values for "
                + "any key fields)",
            _ => null,
        };

    private void Visit(JsonElement value, MergeType type)
    {
        if (type.Schema is not { } schema || _characters > CharactersMax)
        {
            return;
        }

        if (MismatchOf(value, schema) is { } mismatch)
        {
            Add(mismatch);
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            VisitItems(value, type, schema);
        }
        else if (value.ValueKind == JsonValueKind.Object)
        {
            VisitFields(value, type);
        }
    }

    private void VisitFields(JsonElement value, MergeType type)
    {
        foreach (JsonProperty field in value.EnumerateObject())
        {
            string name = field.Name;
            _path.Add(PathSteps.OfField(name));
            if (type.IsOpen || type.Declares(name))
            {
                Visit(field.Value, type.Member(name));
            }
            else
            {
                Add("field not declared in schema");
            }

            _path.RemoveAt(_path.Count - 1);
        }
    }

    private void VisitItems(JsonElement value, MergeType type, Schema list)
    {
        HashSet<string> seen = [];
        foreach ((int index, JsonElement item) in value.EnumerateArray().Index())
        {
            string step = type.IsAtomicList ? $"i:{index}" : PathSteps.OfItem(item, list);
            if (!type.IsAtomicList && ValidateItem(item, list, step) is { } error)
            {
                Add($"element {index}: {error}");
                return;
            }

            if (!type.IsAtomicList && !seen.Add(step))
            {
                Add($"duplicate entries for key {PathSteps.Describe(step)}");
            }

            _path.Add(step);
            Visit(item, type.Item);
            _path.RemoveAt(_path.Count - 1);
        }
    }

    private void Add(string error)
    {
        if (_characters <= CharactersMax)
        {
            _errors.Add($"{string.Concat(_path.Select(PathSteps.Describe))}: {error}");
            _characters += _errors[^1].Length;
        }
    }
}
