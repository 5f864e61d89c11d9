using Keelson.ApiServer.Requests;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>A user or group that a binding can name. A service account counts as its user.</summary>
internal readonly record struct GrantSubject(bool IsGroup, string Name)
{
    /// <summary>Null if the subject is invalid.</summary>
    /// <param name="subject">As written in the binding.</param>
    /// <param name="ns">The binding's namespace, the default for service accounts.</param>
    public static GrantSubject? Of(Subject subject, string ns)
    {
        string accountNs = subject.Namespace.Length > 0 ? subject.Namespace : ns;
        return subject.Kind switch
        {
            "User" => new GrantSubject(false, subject.Name),
            "Group" => new GrantSubject(true, subject.Name),
            "ServiceAccount" when accountNs.Length > 0 =>
                new GrantSubject(false, ServiceAccountName.Of(accountNs, subject.Name)),
            _ => null,
        };
    }

    public bool Is(UserInfo user) => IsGroup ? user.IsMember(Name) : user.Name == Name;
}
