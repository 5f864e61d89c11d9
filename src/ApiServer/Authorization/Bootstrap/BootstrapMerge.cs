using Keelson.ApiServer.Authorization.Rbac;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Authorization.Bootstrap;

/// <summary>
/// Restores a default role or binding: what is missing is added, and additions by operators stay (component-helpers,
/// auth/rbac/reconciliation).
/// </summary>
internal static class BootstrapMerge
{
    /// <summary>An object with the value "false" is never changed.</summary>
    public const string AutoUpdate = "rbac.authorization.kubernetes.io/autoupdate";

    /// <param name="found">The stored object; not changed.</param>
    public static KubernetesObject Apply(KubernetesObject found, KubernetesObject expected)
    {
        KubernetesObject merged = found.Clone();
        merged.Metadata.ResourceVersion = "";
        if (!MayChange(found))
        {
            return merged;
        }

        merged.Metadata.Labels = Add(merged.Metadata.Labels, expected.Metadata.Labels!);
        merged.Metadata.Annotations = Add(merged.Metadata.Annotations, expected.Metadata.Annotations!);
        switch (merged, expected)
        {
            case (ClusterRole role, ClusterRole { AggregationRule.ClusterRoleSelectors: { } selectors }):
                role.AggregationRule ??= new AggregationRule();
                role.AggregationRule.ClusterRoleSelectors = Add(
                    role.AggregationRule.ClusterRoleSelectors, selectors, static (one, other) => one.DeepEquals(other));
                break;
            case (ClusterRole role, ClusterRole wanted):
                role.Rules = Add(role.Rules, wanted.Rules);
                break;
            case (Role role, Role wanted):
                role.Rules = Add(role.Rules, wanted.Rules);
                break;
            case (ClusterRoleBinding binding, ClusterRoleBinding wanted):
                binding.Subjects = Add(binding.Subjects, wanted.Subjects!, AreSame);
                break;
            case (RoleBinding binding, RoleBinding wanted):
                binding.Subjects = Add(binding.Subjects, wanted.Subjects!, AreSame);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }

        return merged;
    }

    /// <summary>Operators can protect an object by annotation.</summary>
    public static bool MayChange(KubernetesObject found) =>
        found.Metadata.Annotations?.GetValueOrDefault(AutoUpdate) != "false";

    private static Dictionary<string, string> Add(Dictionary<string, string>? kept, Dictionary<string, string> wanted)
    {
        var all = new Dictionary<string, string>(wanted);
        foreach ((string name, string value) in kept ?? [])
        {
            all[name] = value;
        }

        return all;
    }

    /// <summary>A rule that is only partly there is added as a whole. Overlapping rules do no harm.</summary>
    private static List<PolicyRule> Add(List<PolicyRule>? kept, List<PolicyRule>? wanted) =>
        [.. kept ?? [], .. (wanted ?? []).Where(rule => RuleMatching.FindMissing(kept ?? [], [rule]).Any())];

    private static List<T> Add<T>(List<T>? kept, List<T> wanted, Func<T, T, bool> areSame) =>
        [.. kept ?? [], .. wanted.Where(item => kept?.Exists(other => areSame(item, other)) != true)];

    private static bool AreSame(Subject one, Subject other) =>
        (one.Kind, one.Namespace, one.Name) == (other.Kind, other.Namespace, other.Name);
}
