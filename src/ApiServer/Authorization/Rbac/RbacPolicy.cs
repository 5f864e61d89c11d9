using Keelson.ApiServer.Requests;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>
/// All roles and bindings at one moment. Rules only allow; what no rule allows is denied (kubernetes,
/// plugin/pkg/auth/authorizer/rbac).
/// </summary>
internal sealed record RbacPolicy(RoleSet Roles, GrantIndex Grants)
{
    public static readonly RbacPolicy Empty = new(RoleSet.Empty, GrantIndex.Empty);

    public RbacPolicy With(KubernetesObject value) => value switch
    {
        ClusterRole role => this with { Roles = Roles.With(role) },
        Role role => this with { Roles = Roles.With(role) },
        ClusterRoleBinding binding => this with { Grants = Grants.With(Grant.Of(binding)) },
        RoleBinding binding => this with { Grants = Grants.With(Grant.Of(binding)) },
        _ => throw new ArgumentException($"{value.Kind} grants nothing", nameof(value)),
    };

    public RbacPolicy Without(KindDescription kind, string ns, string name) =>
        kind == ClusterRole.Definition ? this with { Roles = Roles.WithoutClusterRole(name) }
        : kind == Role.Definition ? this with { Roles = Roles.WithoutRole(ns, name) }
        : this with { Grants = Grants.Without(ns, name) };

    public AccessDecision Decide(AccessRequest request)
    {
        string resource = request.FullResource;
        List<string>? errors = null;
        foreach (Grant grant in Grants.Find(request.User, request.Namespace))
        {
            if (Roles.Find(grant.Role, grant.Namespace) is not { } rules)
            {
                (errors ??= []).Add(Missing(grant.Role));
                continue;
            }

            foreach (PolicyRule rule in rules)
            {
                if (RuleMatching.Allows(rule, request, resource))
                {
                    return new AccessDecision(true, "") { Source = grant };
                }
            }
        }

        return new AccessDecision(false, errors is null ? "" : $"RBAC: {Join(errors)}");
    }

    /// <summary>All rules that apply to a user.</summary>
    /// <param name="ns">Rules of this namespace are included; empty for cluster-wide rules only.</param>
    /// <param name="errors">Why the result may be incomplete; usually empty.</param>
    public IReadOnlyList<PolicyRule> RulesOf(UserInfo user, string ns, out string errors)
    {
        List<PolicyRule> found = [];
        List<string> missing = [];
        foreach (Grant grant in Grants.Find(user, ns).Distinct())
        {
            if (Roles.Find(grant.Role, grant.Namespace) is { } rules)
            {
                found.AddRange(rules);
            }
            else
            {
                missing.Add(Missing(grant.Role));
            }
        }

        errors = Join(missing);
        return found;
    }

    private static string Missing(RoleRef role) =>
        $"{role.Kind.ToLowerInvariant()}.rbac.authorization.k8s.io \"{role.Name}\" not found";

    /// <summary>Joined as Go joins errors, without duplicates.</summary>
    public static string Join(List<string> errors) => errors.Distinct().ToList() switch
    {
        [] => "",
        [var one] => one,
        var several => $"[{string.Join(", ", several)}]",
    };
}
