using Keelson.Objects.AuthorizationV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>
/// The SubjectAccessReview spec that webhooks get (apiserver, plugin/pkg/authorizer/webhook/webhook.go). Selectors are
/// sent parsed, so that the webhook cannot interpret them differently from this server. Requirements that cannot be
/// expressed are left out, which only widens the access that is asked for.
/// </summary>
internal static class AccessSpecs
{
    public static SubjectAccessReviewSpec Of(AccessRequest request) => new()
    {
        User = request.User.Name,
        Uid = request.User.Uid,
        Groups = [.. request.User.Groups],
        Extra = request.User.Extra.Count == 0 ? null : new Dictionary<string, List<string>>(request.User.Extra),
        NonResourceAttributes = request.IsResource ? null : new() { Path = request.Path, Verb = request.Verb },
        ResourceAttributes = !request.IsResource ? null : new()
        {
            Namespace = request.Namespace,
            Verb = request.Verb,
            Group = request.Group,
            Version = request.Version,
            Resource = request.Resource,
            Subresource = request.Subresource,
            Name = request.Name,
            FieldSelector = FieldsOf(request) is { Count: > 0 } fields ? new() { Requirements = fields } : null,
            LabelSelector = LabelsOf(request) is { Count: > 0 } labels ? new() { Requirements = labels } : null,
        },
    };

    private static List<FieldSelectorRequirement> FieldsOf(AccessRequest request) =>
        request.Reviewed?.FieldSelector?.Requirements is { Count: > 0 } given
            ? given.FindAll(static requirement => requirement is { Operator: "In" or "NotIn", Values: [_] })
            :
            [
                .. Parse(request.FieldSelector, FieldSelectorText.Parse)
                    .OrderBy(static requirement => requirement.Field, StringComparer.Ordinal)
                    .Select(static requirement => new FieldSelectorRequirement
                    {
                        Key = requirement.Field,
                        Operator = requirement.IsEqual ? "In" : "NotIn",
                        Values = [requirement.Value],
                    }),
            ];

    private static List<LabelSelectorRequirement> LabelsOf(AccessRequest request) =>
        request.Reviewed?.LabelSelector?.Requirements is { Count: > 0 } given
            ? given.FindAll(static requirement => requirement is { Operator: "In" or "NotIn", Values: [_, ..] }
                or { Operator: "Exists" or "DoesNotExist", Values: null or [] })
            :
            [
                .. Parse(request.LabelSelector, LabelSelectorText.Parse)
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

    private static IReadOnlyList<T> Parse<T>(string text, Func<string, IReadOnlyList<T>> parse)
    {
        try
        {
            return text.Length == 0 ? [] : parse(text);
        }
        catch (FormatException)
        {
            // If the request is authorized, the invalid selector is refused later.
            return [];
        }
    }
}
