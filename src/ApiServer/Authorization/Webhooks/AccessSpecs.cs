using Keelson.Objects.AuthorizationV1;
using static Keelson.ApiServer.Authorization.RequestSelectors;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>
/// The SubjectAccessReview spec that webhooks get (apiserver, plugin/pkg/authorizer/webhook/webhook.go). Selectors are
/// sent parsed, so that the webhook cannot interpret them differently from this server.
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
}
