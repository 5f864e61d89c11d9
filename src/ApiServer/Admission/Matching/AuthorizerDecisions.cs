using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Cel.Values;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// Answers the authorizer calls of CEL expressions. An expression cannot wait for a webhook, so its evaluation stops
/// and is restarted once the response has arrived.
/// </summary>
internal sealed class AuthorizerDecisions(Authorizer authorizer, WriteRequest write)
{
    private Dictionary<AuthorizationQuery, CelDecision>? _known;

    /// <summary>Null if the decision needs a call to a webhook.</summary>
    public CelDecision? Find(AuthorizationQuery attributes)
    {
        AccessRequest request = RequestOf(attributes);
        return _known?.GetValueOrDefault(attributes)
            ?? (authorizer.DecideSync(request) is { } decision ? ValueOf(decision, request) : null);
    }

    public async ValueTask AskAsync(AuthorizationQuery attributes)
    {
        AccessRequest request = RequestOf(attributes);
        (_known ??= [])[attributes] = ValueOf(await authorizer.DecideAsync(request, write.Cancellation), request);
    }

    private static CelDecision ValueOf(AccessDecision decision, AccessRequest request) =>
        new(decision.IsAllowed, decision.Explain(request.User), decision.Error);

    private AccessRequest RequestOf(AuthorizationQuery request) => new(UserOf(request), request.Verb)
    {
        IsResource = request.Path is null,
        Path = request.Path ?? "",
        Group = request.Group,
        Resource = request.Resource,
        Subresource = request.Subresource,
        Namespace = request.Namespace,
        Name = request.Name,
        FieldSelector = request.FieldSelector,
        LabelSelector = request.LabelSelector,
    };

    private UserInfo UserOf(AuthorizationQuery request) => request.ServiceAccount is var (ns, name)
        ? new(ServiceAccountName.Of(ns, name), [ServiceAccountName.Group, ServiceAccountName.GroupOf(ns)])
        : write.User;
}
