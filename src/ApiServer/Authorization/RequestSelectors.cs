using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Authorization;

/// <summary>
/// The selectors of a request or an access review, as authorizers see them (kubernetes,
/// pkg/registry/authorization/util/helpers.go). What cannot be expressed is left out, which only widens the access that
/// is asked for.
/// </summary>
internal static class RequestSelectors
{
    public static List<FieldSelectorRequirement> FieldsOf(AccessRequest request) =>
        request.Reviewed?.FieldSelector?.Requirements is { Count: > 0 } given
            ? given.FindAll(static requirement => requirement is { Operator: "In" or "NotIn", Values: [_] })
            :
            [
                .. (TryParse(request.FieldSelector, FieldSelectorText.Parse) ?? [])
                    .OrderBy(static requirement => requirement.Field, StringComparer.Ordinal)
                    .Select(static requirement => new FieldSelectorRequirement
                    {
                        Key = requirement.Field,
                        Operator = requirement.IsEqual ? "In" : "NotIn",
                        Values = [requirement.Value],
                    }),
            ];

    public static List<LabelSelectorRequirement> LabelsOf(AccessRequest request) =>
        request.Reviewed?.LabelSelector?.Requirements is { Count: > 0 } given
            ? given.FindAll(static requirement => requirement is { Operator: "In" or "NotIn", Values: [_, ..] }
                or { Operator: "Exists" or "DoesNotExist", Values: null or [] })
            :
            [
                .. (TryParse(request.LabelSelector, LabelSelectorText.Parse) ?? [])
                    .Where(static requirement =>
                        requirement.Operator is not (LabelOperator.GreaterThan or LabelOperator.LessThan))
                    .OrderBy(static requirement => requirement.Key, StringComparer.Ordinal)
                    .Select(static requirement => new LabelSelectorRequirement
                    {
                        Key = requirement.Key,
                        Operator = $"{requirement.Operator}",
                        Values = [.. requirement.Values.Distinct().Order(StringComparer.Ordinal)],
                    }),
            ];

    /// <summary>For a review's evaluation error: the selectors of which something was left out.</summary>
    public static IEnumerable<string> ErrorsOf(AccessRequest request) => new[]
    {
        ErrorOf(
            "field",
            TryParse(request.FieldSelector, FieldSelectorText.Parse) is null,
            FieldsOf(request).Count,
            request.Reviewed?.FieldSelector?.Requirements?.Count),
        ErrorOf(
            "label",
            TryParse(request.LabelSelector, LabelSelectorText.Parse) is null,
            LabelsOf(request).Count,
            request.Reviewed?.LabelSelector?.Requirements?.Count),
    }.OfType<string>();

    private static string? ErrorOf(string kind, bool isMalformed, int used, int? given) => isMalformed || used < given
        ? $"spec.resourceAttributes.{kind}Selector {(used > 0 ? "partially " : "")}ignored due to parse error"
        : null;

    /// <summary>Null if the selector is invalid. If the request is authorized, it is refused for that later.</summary>
    private static IReadOnlyList<T>? TryParse<T>(string text, Func<string, IReadOnlyList<T>> parse)
    {
        try
        {
            return text.Length == 0 ? [] : parse(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
