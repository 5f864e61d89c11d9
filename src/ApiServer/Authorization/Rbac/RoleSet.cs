using System.Collections.Concurrent;
using System.Collections.Immutable;
using Keelson.Objects.RbacV1;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>
/// All roles at one moment. Aggregated cluster roles always have the rules of the roles that they select.
/// </summary>
internal sealed class RoleSet
{
    public static readonly RoleSet Empty = new(
        ImmutableSortedDictionary.Create<string, ClusterRole>(StringComparer.Ordinal),
        ImmutableDictionary<(string Namespace, string Name), Role>.Empty);

    private static readonly List<PolicyRule> NoRules = [];

    private readonly ImmutableSortedDictionary<string, ClusterRole> _clusterRoles;
    private readonly ImmutableDictionary<(string Namespace, string Name), Role> _roles;
    private readonly ConcurrentDictionary<string, List<PolicyRule>> _aggregated = new();

    private RoleSet(
        ImmutableSortedDictionary<string, ClusterRole> clusterRoles,
        ImmutableDictionary<(string Namespace, string Name), Role> roles)
    {
        _clusterRoles = clusterRoles;
        _roles = roles;
    }

    public static bool IsAggregated(ClusterRole role) => role.AggregationRule?.ClusterRoleSelectors is { Count: > 0 };

    public RoleSet With(ClusterRole role) => new(_clusterRoles.SetItem(role.Metadata.Name, role), _roles);

    public RoleSet With(Role role) =>
        new(_clusterRoles, _roles.SetItem((role.Metadata.Namespace, role.Metadata.Name), role));

    public RoleSet WithoutClusterRole(string name) => new(_clusterRoles.Remove(name), _roles);

    public RoleSet WithoutRole(string ns, string name) => new(_clusterRoles, _roles.Remove((ns, name)));

    /// <summary>The rules of a role; null if it does not exist.</summary>
    /// <param name="role">The reference in a binding.</param>
    /// <param name="ns">The binding's namespace; empty for a cluster role binding.</param>
    public List<PolicyRule>? Find(RoleRef role, string ns)
    {
        if (role.Kind == "Role")
        {
            return _roles.TryGetValue((ns, role.Name), out Role? found) ? found.Rules ?? NoRules : null;
        }

        return role.Kind != "ClusterRole" || !_clusterRoles.TryGetValue(role.Name, out ClusterRole? clusterRole) ? null
            : IsAggregated(clusterRole) ? _aggregated.GetOrAdd(role.Name, (_, start) => Aggregate(start), clusterRole)
            : clusterRole.Rules ?? NoRules;
    }

    /// <summary>
    /// The rules of all roles that a role selects, directly or through other aggregated roles; without duplicates, by
    /// the names of the roles (kubernetes, pkg/controller/clusterroleaggregation).
    /// </summary>
    private List<PolicyRule> Aggregate(ClusterRole role)
    {
        List<PolicyRule> rules = [];
        Aggregate(role, rules, [role.Metadata.Name]);
        return rules;
    }

    private void Aggregate(ClusterRole role, List<PolicyRule> rules, HashSet<string> visited)
    {
        List<IReadOnlyList<LabelRequirement>> selectors =
            [.. role.AggregationRule!.ClusterRoleSelectors!.Select(LabelSelectors.Read)];
        foreach (ClusterRole other in _clusterRoles.Values)
        {
            if (!selectors.Any(all => all.All(requirement => requirement.Matches(other.Metadata.Labels)))
                || !visited.Add(other.Metadata.Name))
            {
                continue;
            }

            if (IsAggregated(other))
            {
                Aggregate(other, rules, visited);
                continue;
            }

            foreach (PolicyRule rule in other.Rules ?? [])
            {
                if (!rules.Exists(rule.DeepEquals))
                {
                    rules.Add(rule);
                }
            }
        }
    }
}
