using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>Formats rules for error messages (kubernetes, pkg/apis/rbac/v1/helpers.go: CompactString).</summary>
internal static class RuleText
{
    public static string Of(PolicyRule rule)
    {
        (string Name, List<string>? Values)[] fields =
        [
            ("APIGroups", rule.ApiGroups),
            ("Resources", rule.Resources),
            ("NonResourceURLs", rule.NonResourceURLs),
            ("ResourceNames", rule.ResourceNames),
            ("Verbs", rule.Verbs),
        ];
        IEnumerable<string> shown = fields.Where(field => field.Values is { Count: > 0 }).Select(
            field => $"{field.Name}:{Quote(field.Values!)}");
        return $"{{{string.Join(", ", shown)}}}";
    }

    /// <summary>A list in Go's notation.</summary>
    public static string Quote(IEnumerable<string> values) =>
        $"[{string.Join(' ', values.Select(value => $"\"{value}\""))}]";

    /// <summary>Merges parts that differ only in their verbs.</summary>
    public static IEnumerable<PolicyRule> Join(IEnumerable<PolicyRule> parts) =>
        from part in parts
        group part by (
            part.ApiGroups?[0],
            part.Resources?[0],
            part.ResourceNames?[0],
            part.NonResourceURLs is [var path] ? $"{part.Verbs![0]} {path}" : "") into alike
        let first = alike.First()
        select new PolicyRule
        {
            ApiGroups = first.ApiGroups,
            Resources = first.Resources,
            ResourceNames = first.ResourceNames,
            NonResourceURLs = first.NonResourceURLs,
            Verbs = [.. alike.SelectMany(part => part.Verbs!).Distinct()],
        };
}
