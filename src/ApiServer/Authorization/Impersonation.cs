using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Authorization;

/// <summary>
/// Lets a user act as another. Needs the permission to "impersonate" the user, each group, the uid and each extra value
/// (apiserver, pkg/endpoints/filters/impersonation.go).
/// </summary>
internal sealed class Impersonation(Authorizer authorizer, ServedFeatures features)
{
    public const string Group = "authentication.k8s.io";

    private const string AnyHeader = "Impersonate-";
    private const string UserHeader = $"{AnyHeader}User";
    private const string GroupHeader = $"{AnyHeader}Group";
    private const string UidHeader = $"{AnyHeader}Uid";
    private const string ExtraHeader = $"{AnyHeader}Extra-";

    private bool HasModes => features.Current.Has(Feature.ConstrainedImpersonation);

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
        string name = headers[UserHeader].FirstOrDefault() ?? "";
        List<string> groups = [.. headers[GroupHeader].OfType<string>()];
        string uid = headers[UidHeader].FirstOrDefault() ?? "";
        Dictionary<string, List<string>> extra = ReadExtra(headers);
        if (name.Length == 0)
        {
            return groups.Count + uid.Length + extra.Count == 0
                ? asked.User
                : StatusErrors.BadRequest("requested groups, uid or extra without impersonating a user name");
        }

        return await AuthorizeAsync(asked, new UserInfo(name, groups) { Uid = uid, Extra = extra }, cancellation);
    }

    /// <summary>Tries the constrained modes first. The error is that of the way that got furthest.</summary>
    private async ValueTask<ApiResult<UserInfo>> AuthorizeAsync(
        AccessRequest asked, UserInfo wanted, CancellationToken cancellation)
    {
        AccessRequest[] identity = QuestionsFor(asked.User, wanted);
        string? node = ConstrainedImpersonation.NodeOf(wanted.Name);
        List<FailedCheck> failures = [];
        foreach (string mode in HasModes ? ConstrainedImpersonation.ModesFor(asked.User, wanted) : [])
        {
            IEnumerable<AccessRequest> questions = ConstrainedImpersonation.QuestionsFor(mode, asked, node, identity);
            if (await CheckAsync(questions, cancellation) is not { } failed)
            {
                return wanted with
                {
                    Groups = Complete(wanted.Name, node is null ? wanted.Groups : [NodeUser.Group]),
                    ImpersonationConstraint = ConstrainedImpersonation.VerbOf(mode),
                };
            }

            failures.Add(failed);
        }

        return await CheckAsync(identity, cancellation) is { } last
            ? failures.Prepend(last).MaxBy(static failure => failure.Passed)!.ToError()
            : wanted with { Groups = Complete(wanted.Name, wanted.Groups) };
    }

    private async ValueTask<FailedCheck?> CheckAsync(
        IEnumerable<AccessRequest> questions, CancellationToken cancellation)
    {
        foreach ((int index, AccessRequest question) in questions.Index())
        {
            if (await authorizer.DecideAsync(question, cancellation) is { IsAllowed: false } decision)
            {
                return new(index, question, decision.Failure);
            }
        }

        return null;
    }

    private AccessRequest[] QuestionsFor(UserInfo user, UserInfo wanted)
    {
        AccessRequest name = RequestForUser(user, wanted.Name);
        AccessRequest[] uid = wanted.Uid.Length == 0 ? [] : [RequestFor(user, Group, "uids", wanted.Uid)];
        AccessRequest[] rest =
        [
            .. wanted.Groups.Select(group => RequestFor(user, "", "groups", group)),
            .. from pair in wanted.Extra from value in pair.Value
               select RequestFor(user, Group, "userextras", value) with { Subresource = pair.Key },
        ];
        return HasModes ? [name, .. uid, .. rest] : [name, .. rest, .. uid];
    }

    private AccessRequest RequestFor(UserInfo user, string group, string resource, string name) =>
        new(user, "impersonate")
        {
            IsResource = true,
            Group = group,
            Version = group == Group || HasModes ? "v1" : "",
            Resource = resource,
            Name = name,
        };

    private AccessRequest RequestForUser(UserInfo user, string name) =>
        ServiceAccountName.TrySplit(name, out string ns, out string account)
            ? RequestFor(user, "", "serviceaccounts", account) with { Namespace = ns }
            : RequestFor(user, "", "users", name);

    /// <summary>
    /// Adds the groups that every such user has. Those of a service account are added only if the request names no
    /// groups.
    /// </summary>
    private static List<string> Complete(string name, IReadOnlyList<string> groups)
    {
        List<string> all = groups.Count == 0 && ServiceAccountName.TrySplit(name, out string ns, out _)
            ? [ServiceAccountName.Group, ServiceAccountName.GroupOf(ns)]
            : [.. groups];
        string implied = name == UserInfo.AnonymousName ? UserInfo.Unauthenticated : UserInfo.Authenticated;
        if (!all.Contains(implied) && !all.Contains(UserInfo.Unauthenticated))
        {
            all.Add(implied);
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

    /// <param name="Passed">How many questions were allowed before this one.</param>
    private sealed record FailedCheck(int Passed, AccessRequest Question, string Reason)
    {
        public StatusError ToError() => Question.Refuse(Reason);
    }
}
