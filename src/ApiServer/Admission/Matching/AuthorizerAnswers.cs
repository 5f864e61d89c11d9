using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Cel.Values;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// Answers the authorizer calls of CEL expressions. An expression cannot wait for a webhook, so its evaluation stops
/// and is restarted once the answer has arrived.
/// </summary>
internal sealed class AuthorizerAnswers(Authorizer authorizer, WriteRequest write)
{
    private Dictionary<AccessQuestion, CelDecision>? _known;

    /// <summary>Null if the answer needs a call to a webhook.</summary>
    public CelDecision? Find(AccessQuestion question)
    {
        AccessRequest request = RequestOf(question);
        return _known?.GetValueOrDefault(question)
            ?? (authorizer.DecideSync(request) is { } decision ? ValueOf(decision, request) : null);
    }

    public async ValueTask AskAsync(AccessQuestion question)
    {
        AccessRequest request = RequestOf(question);
        (_known ??= [])[question] = ValueOf(await authorizer.DecideAsync(request, write.Cancellation), request);
    }

    private static CelDecision ValueOf(AccessDecision decision, AccessRequest request) =>
        new(decision.IsAllowed, decision.Explain(request.User), decision.Error);

    private AccessRequest RequestOf(AccessQuestion question) => new(UserOf(question), question.Verb)
    {
        IsResource = question.Path is null,
        Path = question.Path ?? "",
        Group = question.Group,
        Resource = question.Resource,
        Subresource = question.Subresource,
        Namespace = question.Namespace,
        Name = question.Name,
        FieldSelector = question.FieldSelector,
        LabelSelector = question.LabelSelector,
    };

    private UserInfo UserOf(AccessQuestion question) => question.ServiceAccount is var (ns, name)
        ? new(ServiceAccountName.Of(ns, name), [ServiceAccountName.Group, ServiceAccountName.GroupOf(ns)])
        : write.User;
}
