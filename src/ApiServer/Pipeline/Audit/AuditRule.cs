using System.Text.Json.Serialization;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>
/// A level for the requests that meet all of its conditions; a missing or empty list is no condition (apiserver,
/// pkg/audit/policy/checker.go).
/// </summary>
internal sealed class AuditRule
{
    public AuditLevel? Level { get; set; }

    public string[]? Users { get; set; }

    public string[]? UserGroups { get; set; }

    public string[]? Verbs { get; set; }

    public AuditResources[]? Resources { get; set; }

    /// <summary>"" stands for objects of no namespace.</summary>
    public string[]? Namespaces { get; set; }

    /// <summary>A path, or a path prefix followed by "*".</summary>
    [JsonPropertyName("nonResourceURLs")]
    public string[]? Paths { get; set; }

    public AuditStage[]? OmitStages { get; set; }

    public bool? OmitManagedFields { get; set; }

    private bool IsForResources => Namespaces?.Length > 0 || Resources?.Length > 0;

    /// <param name="user">Null if the request's credentials were refused.</param>
    /// <param name="request">What is asked for.</param>
    public bool Matches(UserInfo? user, RequestInfo request) =>
        Any(Users, name => name == user?.Name) && Any(UserGroups, group => user?.IsMember(group) == true)
        && Any(Verbs, verb => verb == request.Verb) && (IsForResources
            ? request.IsResource && Any(Namespaces, ns => ns == request.Namespace)
                && Any(Resources, resources => resources.Matches(request))
            : Any(Paths, path => !request.IsResource && Matches(path, request.Path)));

    /// <summary>Null if nothing is wrong (apiserver, pkg/apis/audit/validation).</summary>
    public string? FindError() => Level is null ? "level is missing"
        : IsForResources && Paths?.Length > 0 ? "it cannot be for both resources and nonResourceURLs"
        : Paths?.Any(static path => path != "*" && (path is not ['/', ..] || path[..^1].Contains('*'))) == true
            ? "nonResourceURLs begin with /, and have * only at their end"
        : Resources?.Any(static resources => resources is null or { Resources: null or [], ResourceNames.Length: > 0 })
            == true
            ? "resourceNames need at least one resource"
        : Resources?.Any(static resources => resources.Group?.Length > 0
            && Names.FaultsOfSubdomain(resources.Group).Count > 0) == true
            ? "a group is a name such as apps, without a version"
        : null;

    private static bool Any<T>(T[]? all, Predicate<T> matches) => all is null or [] || Array.Exists(all, matches);

    private static bool Matches(string pattern, string path) =>
        pattern is [.. var start, '*'] ? path.StartsWith(start, StringComparison.Ordinal) : path == pattern;
}
