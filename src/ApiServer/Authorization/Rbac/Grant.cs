using Keelson.ApiServer.Requests;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>A binding: grants a role to subjects, in one namespace or in the whole cluster.</summary>
/// <param name="Namespace">Empty for a cluster role binding.</param>
/// <param name="Subjects">Users, groups and service accounts.</param>
internal sealed record Grant(string Namespace, string Name, RoleRef Role, IReadOnlyList<Subject> Subjects)
{
    public static Grant Of(ClusterRoleBinding binding) =>
        new("", binding.Metadata.Name, binding.RoleRef, binding.Subjects ?? []);

    public static Grant Of(RoleBinding binding) =>
        new(binding.Metadata.Namespace, binding.Metadata.Name, binding.RoleRef, binding.Subjects ?? []);

    /// <summary>The reason in an authorization's result (kubernetes, pkg/registry/rbac/validation/rule.go).</summary>
    public string Explain(UserInfo user)
    {
        Subject subject = Subjects.First(subject => GrantSubject.Of(subject, Namespace) is { } known && known.Is(user));
        string who = subject.Kind == "ServiceAccount"
            ? $"{subject.Name}/{(subject.Namespace.Length > 0 ? subject.Namespace : Namespace)}"
            : subject.Name;
        string binding =
            Namespace.Length == 0 ? $"ClusterRoleBinding \"{Name}\"" : $"RoleBinding \"{Name}/{Namespace}\"";
        return $"RBAC: allowed by {binding} of {Role.Kind} \"{Role.Name}\" to {subject.Kind} \"{who}\"";
    }
}
