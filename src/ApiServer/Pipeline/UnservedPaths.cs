using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Pipeline;

/// <summary>
/// Distinguishes resources that Kubernetes has and this server does not have yet from those that do not exist.
/// </summary>
internal static class UnservedPaths
{
    /// <summary>For paths outside all API groups.</summary>
    public static Response NoPage => DocumentResponse.OfText("404 page not found\n", StatusCodes.Status404NotFound);

    /// <summary>Clients evaluate code and reason, so these are the same as for any unknown path.</summary>
    public static Response Explain(RequestInfo info)
    {
        if (!IsBuiltIn(info.Group))
        {
            return NoPage;
        }

        KindDescription? kind = Array.Find(
            [.. Scheme.Kinds],
            kind => kind.Plural == info.Resource && kind.Group == info.Group && kind.Version == info.Version);
        bool isKnown = kind is not null && info.IsPathOf(kind)
            && (info.Subresource.Length == 0 || kind.Subresources.Contains(info.Subresource));
        return !isKnown ? StatusErrors.NoSuchPath : StatusErrors.NoSuchPath with
        {
            Message = $"this server does not serve {NameOf(info.Group, info.Resource)}"
                + $"{(info.Subresource.Length == 0 ? "" : $"/{info.Subresource}")} yet",
        };
    }

    public static bool IsInBuiltInGroup(string path) => path.Split('/', 4) switch
    {
        ["", "api", _, ..] => true,
        ["", "apis", { Length: > 0 } group, _] => IsBuiltIn(group),
        _ => false,
    };

    /// <summary>The groups of custom and external metrics exist only where an adapter serves them.</summary>
    private static bool IsBuiltIn(string group) => Scheme.Kinds.Any(kind => kind.Group == group)
        && !group.EndsWith(".metrics.k8s.io", StringComparison.Ordinal);

    private static string NameOf(string group, string plural) => group.Length == 0 ? plural : $"{plural}.{group}";
}
