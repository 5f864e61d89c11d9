using Keelson.Cel.Costs;
using Keelson.Objects;
using static Keelson.Cel.Functions.Overload;
using static Keelson.Cel.Values.CelAuthorizer;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>
/// authorizer.group('').resource('pods').check('get').allowed() (apiserver, pkg/cel/library/authz.go).
/// </summary>
internal static class AuthorizerFunctions
{
    public static IEnumerable<Overload> All()
    {
        (T resource, T decision) = (ResourceCheckType, CelDecision.DecisionType);
        return
        [
            Part("path", AuthorizerType, PathCheckType, static (asked, text) => asked with { Path = text }),
            Part("group", AuthorizerType, GroupCheckType, static (asked, text) => asked with { Group = text }),
            Part("resource", GroupCheckType, resource, static (asked, text) => asked with { Resource = text }),
            Part("subresource", resource, resource, static (asked, text) => asked with { Subresource = text }),
            Part("namespace", resource, resource, static (asked, text) => asked with { Namespace = text }),
            Part("name", resource, resource, static (asked, text) => asked with { Name = text }),
            Part("fieldSelector", resource, resource, static (asked, text) => asked with { FieldSelector = text }),
            Part("labelSelector", resource, resource, static (asked, text) => asked with { LabelSelector = text }),
            Member("serviceAccount", [AuthorizerType, T.String, T.String, AuthorizerType], ServiceAccount),
            Member("check", [PathCheckType, T.String, decision], Check, KubernetesCosts.AccessCheck),
            Member("check", [resource, T.String, decision], Check, KubernetesCosts.AccessCheck),
            Member("allowed", [decision, T.Bool], static x => CelBool.Of(x.As<CelDecision>(0).IsAllowed)),
            Member("reason", [decision, T.String], static x => new CelString(x.As<CelDecision>(0).Reason)),
            Member("errored", [decision, T.Bool], static x => CelBool.Of(x.As<CelDecision>(0).Error is not null)),
            Member("error", [decision, T.String], static x => new CelString(x.As<CelDecision>(0).Error ?? "")),
        ];
    }

    private static Overload Part(
        string function, T before, T after, Func<AuthorizationQuery, string, AuthorizationQuery> add) => Member(
        function, [before, T.String, after],
        x => function is "path" or "resource" && string.IsNullOrWhiteSpace(x.Text(1))
            ? new CelError($"{function} must not be empty")
            : x.As<CelAuthorizer>(0).With(after, add(x.As<CelAuthorizer>(0).Query, x.Text(1))),
        function is "fieldSelector" or "labelSelector" ? KubernetesCosts.Selector : null);

    private static CelValue ServiceAccount(Operands x) =>
        Names.FaultsOfSubdomain(x.Text(2)).Count > 0 ? new CelError("Invalid service account name")
        : Names.FaultsOfDnsLabel(x.Text(1)).Count > 0 ? new CelError("Invalid service account namespace")
        : x.As<CelAuthorizer>(0)
            .With(AuthorizerType, new AuthorizationQuery { ServiceAccount = (x.Text(1), x.Text(2)) });

    private static CelDecision Check(Operands x) => x.As<CelAuthorizer>(0).Check(x.Text(1));
}
