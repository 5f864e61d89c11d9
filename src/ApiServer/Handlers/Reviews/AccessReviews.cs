using System.Text;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Requests;
using Keelson.Objects.AuthorizationV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Handlers.Reviews;

/// <summary>
/// Answers whether a user may do something (kubernetes, pkg/registry/authorization and its validation).
/// </summary>
internal static class AccessReviews
{
    private const string ResourceField = "spec.resourceAttributes";
    private const string PathField = "spec.nonResourceAttributes";

    /// <summary>For the client itself: kubectl auth can-i.</summary>
    public static async ValueTask<ApiResult<KubernetesObject>> HandleAsync(
        SelfSubjectAccessReview review, Authorizer authorizer, ApiCall call)
    {
        ResourceAttributes? resource = review.Spec.ResourceAttributes;
        NonResourceAttributes? path = review.Spec.NonResourceAttributes;
        if (Refuse([.. ErrorsOf(resource, path, call), .. ErrorsOf(review.Metadata, "")]) is { } refusal)
        {
            return refusal;
        }

        review.Status = await DecideAsync(authorizer, call.User, resource, path, call.Cancellation);
        return review;
    }

    public static async ValueTask<ApiResult<KubernetesObject>> HandleAsync(
        SubjectAccessReview review, Authorizer authorizer, ApiCall call)
    {
        if (Refuse([.. ErrorsOf(review.Spec, call), .. ErrorsOf(review.Metadata, "")]) is { } refusal)
        {
            return refusal;
        }

        review.Status = await DecideAsync(authorizer, review.Spec, call.Cancellation);
        return review;
    }

    /// <summary>For one namespace, so that permission to ask can be limited to it.</summary>
    public static async ValueTask<ApiResult<KubernetesObject>> HandleAsync(
        LocalSubjectAccessReview review, Authorizer authorizer, ApiCall call)
    {
        string ns = call.Info.Namespace;
        List<StatusCause> errors = [.. ErrorsOf(review.Spec, call), .. ErrorsOf(review.Metadata, ns)];
        if (review.Spec.ResourceAttributes is { } resource && resource.Namespace != ns)
        {
            errors.Add(Error(
                $"{ResourceField}.namespace", "must match metadata.namespace", GoStrings.Quote(resource.Namespace)));
        }

        if (review.Spec.NonResourceAttributes is not null)
        {
            errors.Add(Error(
                PathField, "disallowed on this kind of request", TextOf(review.Spec.NonResourceAttributes)));
        }

        if (Refuse(errors) is { } refusal)
        {
            return refusal;
        }

        review.Status = await DecideAsync(authorizer, review.Spec, call.Cancellation);
        return review;
    }

    private static ValueTask<SubjectAccessReviewStatus> DecideAsync(
        Authorizer authorizer, SubjectAccessReviewSpec spec, CancellationToken cancellation) => DecideAsync(
        authorizer,
        new UserInfo(spec.User, spec.Groups ?? []) { Uid = spec.Uid, Extra = spec.Extra ?? [] },
        spec.ResourceAttributes,
        spec.NonResourceAttributes,
        cancellation);

    private static async ValueTask<SubjectAccessReviewStatus> DecideAsync(
        Authorizer authorizer,
        UserInfo user,
        ResourceAttributes? resource,
        NonResourceAttributes? path,
        CancellationToken cancellation)
    {
        AccessRequest request = resource is null
            ? new AccessRequest(user, path!.Verb) { Path = path.Path }
            : new AccessRequest(user, resource.Verb)
            {
                IsResource = true,
                Group = resource.Group,
                Version = resource.Version.Length > 0 ? resource.Version : "*",
                Resource = resource.Resource,
                Subresource = resource.Subresource,
                Namespace = resource.Namespace,
                Name = resource.Name,
                FieldSelector = resource.FieldSelector?.RawSelector ?? "",
                LabelSelector = resource.LabelSelector?.RawSelector ?? "",
                Reviewed = resource,
            };
        AccessDecision decision = await authorizer.DecideAsync(request, cancellation);
        string?[] errors = [decision.Error, .. RequestSelectors.ErrorsOf(request)];
        return new SubjectAccessReviewStatus
        {
            Allowed = decision.IsAllowed,
            Denied = decision.IsDenied,
            Reason = decision.Explain(user),
            EvaluationError = string.Join("; ", errors.Where(static error => error?.Length > 0)),
        };
    }

    private static IEnumerable<StatusCause> ErrorsOf(SubjectAccessReviewSpec spec, ApiCall call) =>
    [
        .. ErrorsOf(spec.ResourceAttributes, spec.NonResourceAttributes, call),
        .. spec.User.Length == 0 && spec.Groups is not { Count: > 0 }
            ? [Error("spec.user", "at least one of user or group must be specified", "\"\"")]
            : Array.Empty<StatusCause>(),
    ];

    private static IEnumerable<StatusCause> ErrorsOf(
        ResourceAttributes? resource, NonResourceAttributes? path, ApiCall call)
    {
        IReadOnlyList<FieldFault> errors = Leniency.Apply(
            [.. Validation.Cluster.ReviewSelectorRules.Check(resource, call.Features)],
            new ResponseWarnings(call.Http));
        return ErrorsOfChoice(resource, path).Concat(errors.Select(StatusErrors.CauseOf));
    }

    private static IEnumerable<StatusCause> ErrorsOfChoice(ResourceAttributes? resource, NonResourceAttributes? path) =>
        resource is not null && path is not null
            ? [Error(PathField, "cannot be specified in combination with resourceAttributes", TextOf(path))]
        : resource is null && path is null
            ? [Error(ResourceField, "exactly one of nonResourceAttributes or resourceAttributes must be specified")]
        : [];

    /// <summary>Metadata of reviews must be empty, except for the namespace.</summary>
    private static IEnumerable<StatusCause> ErrorsOf(ObjectMeta metadata, string ns) =>
        metadata.DeepEquals(new ObjectMeta { Namespace = ns, ManagedFields = metadata.ManagedFields })
            ? []
            : [Error(
                "metadata",
                ns.Length == 0 ? "must be empty" : "must be empty except for namespace",
                TextOf(metadata))];

    private static string TextOf(NonResourceAttributes path) =>
        $"{{\"path\":\"{path.Path}\",\"verb\":\"{path.Verb}\"}}";

    private static string TextOf(ObjectMeta metadata)
    {
        var content = new PooledBuffer();
        ObjectMeta.WriteJson(new JsonWriter(content), metadata);
        string text = Encoding.UTF8.GetString(content.Written);
        content.Release();
        return text;
    }

    private static StatusCause Error(string field, string detail, string value = "null") => new()
    {
        Reason = "FieldValueInvalid",
        Message = $"Invalid value: {value}: {detail}",
        Field = field,
    };

    /// <summary>Null if there are no errors. As upstream, the error has no name.</summary>
    private static StatusError? Refuse(List<StatusCause> errors) => errors.Count == 0
        ? null
        : StatusErrors.Invalid(SubjectAccessReview.Definition.Group, errors);
}
