using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>Resources of one API group that a rule is for.</summary>
internal sealed class AuditResources
{
    public string? Group { get; set; }

    /// <summary>"pods", "pods/log", "pods/*", "*/scale" or "*"; none for all.</summary>
    public string[]? Resources { get; set; }

    public string[]? ResourceNames { get; set; }

    public bool Matches(RequestInfo request) => (Group ?? "") == request.Group
        && (Resources is null or [] || (Array.Exists(Resources, pattern => Matches(pattern, request))
            && (ResourceNames is null or [] || ResourceNames.Contains(request.Name))));

    private static bool Matches(string pattern, RequestInfo request) =>
        pattern == "*" || pattern == $"{request.Resource}/*" || (request.Subresource.Length == 0
            ? pattern == request.Resource
            : pattern == $"{request.Resource}/{request.Subresource}" || pattern == $"*/{request.Subresource}");
}
