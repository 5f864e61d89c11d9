using System.Runtime.InteropServices;
using System.Text.Json;
using Keelson.Client.History;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Sums an update up by the first fields that it changed.</summary>
internal static class FieldSummary
{
    private const int FieldsMax = 12;
    private const int ComparedFieldsMax = 200;
    private const int DepthMax = 16;
    private const int ValueLengthMax = 120;

    public static List<ChangedField> Of(JsonElement before, JsonElement after) =>
    [
        // What an update does to the spec or the data says more than what it does to the metadata.
        .. Compare("", before, after, 0).Take(ComparedFieldsMax)
            .OrderBy(static field => field.Path.StartsWith("metadata.", StringComparison.Ordinal)).Take(FieldsMax),
    ];

    private static IEnumerable<ChangedField> Compare(string path, JsonElement? before, JsonElement? after, int depth)
    {
        if (before is { } left && after is { } right
            && JsonMarshal.GetRawUtf8Value(left).SequenceEqual(JsonMarshal.GetRawUtf8Value(right)))
        {
            return [];
        }

        // An added element of a list is one change, but an added map is named by its entries.
        bool isWhole = depth == DepthMax || (path.EndsWith(']') && (before is null || after is null));
        return isWhole || PartsOf(before) is not { } old || PartsOf(after) is not { } next || old.Count
            + next.Count == 0
            ? [new ChangedField(path.TrimStart('.'), TextOf(before), TextOf(after))]
            : next.Keys.Union(old.Keys).SelectMany(
                name => Compare(path + name, old.GetValueOrDefault(name), next.GetValueOrDefault(name), depth + 1));
    }

    /// <summary>By their part of a path; null for a scalar, and for a list of scalars.</summary>
    private static Dictionary<string, JsonElement?>? PartsOf(JsonElement? value)
    {
        IEnumerable<(string Name, JsonElement Value)>? parts = value switch
        {
            null => [],
            { ValueKind: JsonValueKind.Object } map =>
                map.EnumerateObject().Select(static member => ($".{member.Name}", member.Value)),
            { ValueKind: JsonValueKind.Array } list
                when list.EnumerateArray().All(static item => item.ValueKind == JsonValueKind.Object) =>
                list.EnumerateArray().Select(static (item, index) => ($"[{NameOf(item) ?? $"{index}"}]", item)),
            _ => null,
        };
        return parts?.DistinctBy(static part => part.Name)
            .ToDictionary(static part => part.Name, static part => (JsonElement?)part.Value);
    }

    private static string? NameOf(JsonElement item) =>
        (item.TryGetProperty("name"u8, out JsonElement name) || item.TryGetProperty("key"u8, out name))
        && name.ValueKind == JsonValueKind.String ? name.GetString() : null;

    private static string? TextOf(JsonElement? value) => value?.ToString() switch
    {
        null => null,
        _ when value.Value.ValueKind is JsonValueKind.True or JsonValueKind.False => value.Value.GetRawText(),
        var text => YamlDiff.Shorten(text, ValueLengthMax),
    };
}
