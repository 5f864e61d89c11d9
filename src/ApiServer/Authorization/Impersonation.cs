using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Authorization;

/// <summary>
/// Lets a user act as another. Needs the permission to "impersonate" the user, each group, the uid and each extra value
/// (apiserver, pkg/endpoints/filters/impersonation.go).
/// </summary>
internal sealed class Impersonation(Authorizer authorizer, EffectiveVersion version)
{
    public const string Group = "authentication.k8s.io";

    private const string AnyHeader = "Impersonate-";
    private const string UserHeader = $"{AnyHeader}User";
    private const string GroupHeader = $"{AnyHeader}Group";
    private const string UidHeader = $"{AnyHeader}Uid";
    private const string ExtraHeader = $"{AnyHeader}Extra-";

    /// <summary>Returns the impersonated user, or the client's own if the headers name none.</summary>
    /// <param name="user">The client's own user.</param>
    public ValueTask<ApiResult<UserInfo>> ApplyAsync(
        UserInfo user, RequestInfo info, HttpRequest http, CancellationToken cancellation) =>
        http.Headers.Any(static header => header.Key.StartsWith(AnyHeader, StringComparison.OrdinalIgnoreCase))
            ? ApplyCoreAsync(AccessRequest.Of(user, info, http.Parameter("labelSelector")), http.Headers, cancellation)
            : new(user);

    private async ValueTask<ApiResult<UserInfo>> ApplyCoreAsync(
        AccessRequest asked, IHeaderDictionary headers, CancellationToken cancellation)
    {
        UserInfo user = asked.User;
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

        AccessRequest[] questions =
        [
            RequestForUser(user, name),
            .. groups.Select(group => RequestFor(user, "", "groups", group)),
            .. from pair in extra from value in pair.Value
               select RequestFor(user, Group, "userextras", value) with { Subresource = pair.Key },
            .. uid.Length == 0 ? Array.Empty<AccessRequest>() : [RequestFor(user, Group, "uids", uid)],
        ];
        var wanted = new UserInfo(name, groups) { Uid = uid, Extra = extra };
        if (await FindRefusalAsync(questions, cancellation) is not { } refusal)
        {
            return wanted with { Groups = Complete(name, groups) };
        }

        // Tried last, so that those who may impersonate without constraints get the same groups in every version.
        bool isAllowed = version.Current >= KubernetesVersion.V136
            && await new ConstrainedImpersonation(authorizer).AllowsAsync(asked, wanted, questions, cancellation);
        groups = ConstrainedImpersonation.NodeOf(name) is null ? groups : [NodeUser.Group];
        return isAllowed ? wanted with { Groups = Complete(name, groups) } : refusal;
    }

    private async ValueTask<StatusError?> FindRefusalAsync(AccessRequest[] questions, CancellationToken cancellation)
    {
        foreach (AccessRequest request in questions)
        {
            if (await authorizer.DecideAsync(request, cancellation) is { IsAllowed: false } decision)
            {
                return request.Refuse(decision.Failure);
            }
        }

        return null;
    }

    private static AccessRequest RequestFor(UserInfo user, string group, string resource, string name) =>
        new(user, "impersonate")
        {
            IsResource = true,
            Group = group,
            Version = group == Group ? "v1" : "",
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
