using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Admission.Permissions;

/// <summary>
/// No user grants rights that they do not have: to write a role, a user must hold all its rules or be allowed to
/// "escalate" it; to bind one, hold its rules or be allowed to "bind" it (kubernetes, pkg/registry/rbac: policybased).
/// </summary>
internal sealed class RoleAdmission(RbacCache rbac, Authorizer authorizer) : IAdmissionPlugin
{
    private const string Group = "rbac.authorization.k8s.io";

    /// <summary>Limit of the rules in the error message.</summary>
    private const int MissingMax = 1000;

    public static readonly PolicyRule[] Everything =
    [
        new() { Verbs = ["*"], ApiGroups = ["*"], Resources = ["*"] },
        new() { Verbs = ["*"], NonResourceURLs = ["*"] },
    ];

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        bool grantsNothing = request.IsDelete || request.Value.Kind.Group != Group
            || (request.Before is { } before && GrantsSame(request.Value, before));
        return grantsNothing ? default : CheckGrantAsync(request.Value, request.Before, request.Write);
    }

    private async ValueTask<StatusError?> CheckGrantAsync(
        KubernetesObject value, KubernetesObject? before, WriteRequest request)
    {
        switch (value)
        {
            case ClusterRole role:
                bool isAggregated = RoleSet.IsAggregated(role)
                    || (before is ClusterRole old && RoleSet.IsAggregated(old));
                StatusError? error = await CheckRoleAsync(role, isAggregated ? Everything : role.Rules ?? [], request);
                return isAggregated && error is not null
                    ? Refuse(role, "must have cluster-admin privileges to use the aggregationRule")
                    : error;
            case Role role:
                return await CheckRoleAsync(role, role.Rules ?? [], request);
            case ClusterRoleBinding binding:
                return await CheckBindingAsync(binding, binding.RoleRef, request);
            case RoleBinding binding:
                return await CheckBindingAsync(binding, binding.RoleRef, request);
            default:
                return null;
        }
    }

    /// <summary>
    /// Changes of finalizers and owners are always allowed. Otherwise the garbage collector could not delete roles that
    /// grant more than it has (kubernetes, pkg/registry/rbac/helpers.go: IsOnlyMutatingGCFields).
    /// </summary>
    private static bool GrantsSame(KubernetesObject value, KubernetesObject before)
    {
        KubernetesObject same = before.Clone();
        same.Metadata.Finalizers = value.Metadata.Finalizers;
        same.Metadata.OwnerReferences = value.Metadata.OwnerReferences;
        same.Metadata.ManagedFields = value.Metadata.ManagedFields;
        same.Metadata.ResourceVersion = value.Metadata.ResourceVersion;
        return same.DeepEquals(value);
    }

    private static StatusError Refuse(KubernetesObject value, string why) =>
        StatusErrors.Forbidden(value.Kind.Group, value.Kind.Plural, value.Metadata.Name, why);

    private async ValueTask<StatusError?> CheckRoleAsync(
        KubernetesObject role, IReadOnlyList<PolicyRule> rules, WriteRequest request) =>
        await IsAllowedAsync(request, "escalate", role.Kind.Plural, request.Name)
            ? null
            : CheckHeld(role, rules, request);

    private async ValueTask<StatusError?> CheckBindingAsync(
        KubernetesObject binding, RoleRef role, WriteRequest request)
    {
        string plural = role.Kind == "ClusterRole" ? ClusterRole.Definition.Plural : Role.Definition.Plural;
        return await IsAllowedAsync(request, "bind", plural, role.Name) ? null
            : rbac.Current.Roles.Find(role, request.Namespace) is { } rules ? CheckHeld(binding, rules, request)
            : StatusErrors.NotFound(binding.Kind, role.Name);
    }

    private async ValueTask<bool> IsAllowedAsync(WriteRequest request, string verb, string resource, string name)
    {
        var attributes = new AccessRequest(request.User, verb)
        {
            IsResource = true,
            Group = Group,
            Resource = resource,
            Namespace = request.Namespace,
            Name = name,
        };
        return (await authorizer.DecideAsync(attributes, request.Cancellation)).IsAllowed;
    }

    private StatusError? CheckHeld(KubernetesObject value, IReadOnlyList<PolicyRule> rules, WriteRequest request)
    {
        UserInfo user = request.User;
        IReadOnlyList<PolicyRule> held = rbac.Current.RulesOf(user, request.Namespace, out string errors);
        List<PolicyRule> missing = [.. RuleMatching.FindMissing(held, rules).Take(MissingMax)];
        if (missing.Count == 0)
        {
            return null;
        }

        IEnumerable<string> texts =
            RuleText.Join(missing).Select(RuleText.Of).Distinct().Order(StringComparer.Ordinal);
        string more = missing.Count < MissingMax ? "" : "\nand more";
        more += errors.Length == 0 ? "" : $"; resolution errors: [{errors}]";
        return Refuse(
            value,
            $"user \"{user.Name}\" (groups={RuleText.Quote(user.Groups)}) is attempting to grant RBAC permissions not "
            + $"currently held:\n{string.Join('\n', texts)}{more}");
    }
}
