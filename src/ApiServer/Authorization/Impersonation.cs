using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Authorization;

/// <summary>
/// Lets a user act as another. Needs the permission to "impersonate" the user, each group, the uid and each extra value
/// (apiserver, pkg/endpoints/filters/impersonation.go).
/// </summary>
internal sealed class Impersonation(Authorizer authorizer)
{
    private const string AnyHeader = "Impersonate-";
    private const string UserHeader = $"{AnyHeader}User";
    private const string GroupHeader = $"{AnyHeader}Group";
    private const string UidHeader = $"{AnyHeader}Uid";
    private const string ExtraHeader = $"{AnyHeader}Extra-";
    private const string IdentityGroup = "authentication.k8s.io";

    /// <summary>Returns the impersonated user, or the client's own if the headers name none.</summary>
    /// <param name="user">The client's own user.</param>
    public ValueTask<ApiResult<UserInfo>> ApplyAsync(
        UserInfo user, IHeaderDictionary headers, CancellationToken cancellation) =>
        headers.Any(static header => header.Key.StartsWith(AnyHeader, StringComparison.OrdinalIgnoreCase))
            ? ApplyCoreAsync(user, headers, cancellation)
            : new(user);

    private async ValueTask<ApiResult<UserInfo>> ApplyCoreAsync(
        UserInfo user, IHeaderDictionary headers, CancellationToken cancellation)
    {
        string name = headers[UserHeader].ToString();
        List<string> groups = [.. headers[GroupHeader].OfType<string>()];
        string uid = headers[UidHeader].ToString();
        Dictionary<string, List<string>> extra = ReadExtra(headers);
        if (name.Length == 0)
        {
            return groups.Count + uid.Length + extra.Count == 0
                ? user
                : StatusErrors.BadRequest("requested groups, uid or extra without impersonating a user name");
        }

        IEnumerable<AccessRequest> questions =
        [
            RequestForUser(user, name),
            .. groups.Select(group => RequestFor(user, "", "groups", group)),
            .. from pair in extra from value in pair.Value
               select RequestFor(user, IdentityGroup, "userextras", value) with { Subresource = pair.Key },
            .. uid.Length == 0 ? Array.Empty<AccessRequest>() : [RequestFor(user, IdentityGroup, "uids", uid)],
        ];
        foreach (AccessRequest request in questions)
        {
            if (await authorizer.DecideAsync(request, cancellation) is { IsAllowed: false } decision)
            {
                return request.Refuse(decision.Failure);
            }
        }

        return new UserInfo(name, Complete(name, groups)) { Uid = uid, Extra = extra };
    }

    private static AccessRequest RequestFor(UserInfo user, string group, string resource, string name) =>
        new(user, "impersonate")
        {
            IsResource = true,
            Group = group,
            Version = group == IdentityGroup ? "v1" : "",
            Resource = resource,
            Name = name,
        };

    private static AccessRequest RequestForUser(UserInfo user, string name) =>
        ServiceAccountName.TrySplit(name, out string ns, out string account)
            ? RequestFor(user, "", "serviceaccounts", account) with { Namespace = ns }
            : RequestFor(user, "", "users", name);

    /// <summary>
    /// Adds the groups that every such user has. Those of a service account are added only if the request names no
    /// groups.
    /// </summary>
    private static List<string> Complete(string name, List<string> groups)
    {
        List<string> all = groups.Count == 0 && ServiceAccountName.TrySplit(name, out string ns, out _)
            ? [ServiceAccountName.Group, ServiceAccountName.GroupOf(ns)]
            : [.. groups.Distinct()];
        if (!all.Contains(UserInfo.Authenticated) && !all.Contains(UserInfo.Unauthenticated))
        {
            all.Add(name == UserInfo.AnonymousName ? UserInfo.Unauthenticated : UserInfo.Authenticated);
        }

        return all;
    }

    private static Dictionary<string, List<string>> ReadExtra(IHeaderDictionary headers)
    {
        Dictionary<string, List<string>> extra = [];
        foreach ((string header, var values) in headers)
        {
            if (header.StartsWith(ExtraHeader, StringComparison.OrdinalIgnoreCase))
            {
                string key = Uri.UnescapeDataString(header[ExtraHeader.Length..].ToLowerInvariant());
                extra[key] = [.. extra.GetValueOrDefault(key, []), .. values.OfType<string>()];
            }
        }

        return extra;
    }
}
