using Keelson.ApiServer.Requests;
using Keelson.Objects.AuthorizationV1;

namespace Keelson.ApiServer.Authorization;

/// <summary>The question whether a user may do something.</summary>
/// <param name="Verb">The verb, in Kubernetes' words.</param>
internal sealed record AccessRequest(UserInfo User, string Verb)
{
    /// <summary>True for objects, false for other paths.</summary>
    public bool IsResource { get; init; }

    public string Group { get; init; } = "";

    /// <summary>Only webhooks use the API version. "*" for all.</summary>
    public string Version { get; init; } = "*";

    /// <summary>"pods", for example.</summary>
    public string Resource { get; init; } = "";

    /// <summary>"log", for example, without anything that follows it in the path.</summary>
    public string Subresource { get; init; } = "";

    /// <summary>Empty for all namespaces and for cluster-scoped kinds.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>Empty for all objects, and for a new object without a name.</summary>
    public string Name { get; init; } = "";

    /// <summary>The field selector of a list or watch, as the client sent it.</summary>
    public string FieldSelector { get; init; } = "";

    /// <summary>The label selector of a list or watch, as the client sent it. Only webhooks use it.</summary>
    public string LabelSelector { get; init; } = "";

    /// <summary>
    /// The attributes of an access review, whose selectors may already be parsed; null for other requests.
    /// </summary>
    public ResourceAttributes? Reviewed { get; init; }

    /// <summary>Set if the request is not for objects.</summary>
    public string Path { get; init; } = "";

    /// <summary>In the syntax of rules: "pods/log".</summary>
    public string FullResource => Subresource.Length == 0 ? Resource : $"{Resource}/{Subresource}";

    public static AccessRequest Of(UserInfo user, RequestInfo info, string labels = "") => new(user, info.Verb)
    {
        IsResource = info.IsResource,
        Group = info.Group,
        Version = info.Version,
        Resource = info.Resource,
        Subresource = info.Subresource.Split('/')[0],
        Namespace = info.Namespace,
        Name = info.Name,
        FieldSelector = UsesSelectors(info) ? info.FieldSelector : "",
        LabelSelector = UsesSelectors(info) ? labels : "",
        Path = info.Path,
    };

    /// <summary>The error for a denied request (apiserver, pkg/endpoints/handlers/responsewriters/errors.go).</summary>
    /// <param name="reason">Further explanation; usually empty.</param>
    public StatusError Refuse(string reason)
    {
        string why = reason.Length == 0 ? Explain() : $"{Explain()}: {reason}";
        return IsResource
            ? StatusErrors.Forbidden(Group, Resource, Name, why)
            : new StatusError(403, "Forbidden", $"forbidden: {why}") { HasDetails = true };
    }

    /// <summary>Null if the request is allowed (apiserver, pkg/endpoints/filters/authorization.go).</summary>
    public StatusError? FindRefusal(AccessDecision decision) => decision.IsAllowed ? null
        : decision.Error is { } error ? InternalErrors.Of(error)
        : Refuse(decision.Failure);

    /// <summary>Other verbs ignore selectors, so these must not narrow the question.</summary>
    private static bool UsesSelectors(RequestInfo info) => info.Verb is "list" or "watch" or "deletecollection";

    private string Explain()
    {
        if (!IsResource)
        {
            return $"User \"{User.Name}\" cannot {Verb} path \"{Path}\"";
        }

        string scope = Namespace.Length == 0 ? "at the cluster scope" : $"in the namespace \"{Namespace}\"";
        return $"User \"{User.Name}\" cannot {Verb} resource \"{FullResource}\" in API group \"{Group}\" {scope}";
    }
}
