using Keelson.Objects.MetaV1;

namespace Keelson.Objects.Selection;

/// <summary>
/// Label selectors that are fields of objects, as conditions and as text (apimachinery, apis/meta/v1/helpers.go).
/// </summary>
internal static class LabelSelectors
{
    /// <summary>An empty selector matches every object, a missing one none.</summary>
    public static bool Matches(LabelSelector? selector, IReadOnlyDictionary<string, string>? labels) =>
        selector is not null && Read(selector).All(requirement => requirement.Matches(labels));

    /// <summary>In the syntax of query parameters: <c>app=web,tier in (back,front)</c>.</summary>
    public static string Write(LabelSelector? selector) => selector is null
        ? ""
        : string.Join(
            ',', Read(selector).OrderBy(requirement => requirement.Key, StringComparer.Ordinal).Select(Write));

    /// <summary>The conditions of a selector, all of which must hold: for selectors that meet many objects.</summary>
    public static IReadOnlyList<LabelRequirement> Read(LabelSelector selector) =>
    [
        .. (selector.MatchLabels ?? []).Select(
            static label => new LabelRequirement(label.Key, LabelOperator.In, [label.Value])),
        .. (selector.MatchExpressions ?? []).Select(Read),
    ];

    internal static bool MatchAll(
        IReadOnlyList<LabelRequirement> selector, IReadOnlyDictionary<string, string>? labels) =>
        selector.All(requirement => requirement.Matches(labels));

    /// <summary>The selector of a Service or a ReplicationController; null if it is empty.</summary>
    internal static LabelSelector? OfLabels(Dictionary<string, string>? labels) =>
        labels is { Count: > 0 } ? new LabelSelector { MatchLabels = labels } : null;

    /// <summary>The requirement with the fewest entries in an index of labels; null if none names values.</summary>
    /// <param name="count">The number of entries for a label and a value.</param>
    internal static LabelRequirement? Narrowest(
        IEnumerable<LabelRequirement> selector, Func<string, string, int> count) => selector
        .Where(static requirement => requirement.Operator == LabelOperator.In)
        .MinBy(requirement => requirement.Values.Sum(value => (long)count(requirement.Key, value)));

    private static LabelRequirement Read(LabelSelectorRequirement expression) => expression.Operator switch
    {
        "In" => new(expression.Key, LabelOperator.In, expression.Values ?? []),
        "NotIn" => new(expression.Key, LabelOperator.NotIn, expression.Values ?? []),
        "Exists" => new(expression.Key, LabelOperator.Exists, []),
        "DoesNotExist" => new(expression.Key, LabelOperator.DoesNotExist, []),
        // An unknown operator, stored by another server, must not select everything.
        _ => new(expression.Key, LabelOperator.In, []),
    };

    private static string Write(LabelRequirement requirement)
    {
        string values = string.Join(',', requirement.Values.Order(StringComparer.Ordinal));
        return requirement.Operator switch
        {
            LabelOperator.In when requirement.Values.Count == 1 => $"{requirement.Key}={values}",
            LabelOperator.In => $"{requirement.Key} in ({values})",
            LabelOperator.NotIn => $"{requirement.Key} notin ({values})",
            LabelOperator.Exists => requirement.Key,
            LabelOperator.DoesNotExist => $"!{requirement.Key}",
            _ => throw new InvalidOperationException($"objects have no {requirement.Operator}"),
        };
    }
}
