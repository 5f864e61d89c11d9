using Keelson.Objects.Selection;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>Parses method, path and query to a <see cref="RequestInfo"/>.</summary>
internal static class RequestPath
{
    public static RequestInfo Read(HttpRequest request) => Read(
        request.Method, request.Path.Value ?? "/", request.IsTrue("watch"), request.Parameter("fieldSelector"));

    /// <summary>Parses a path. One without a resource names a document, such as "/version".</summary>
    /// <param name="method">In upper case.</param>
    /// <param name="path">Unescaped.</param>
    /// <param name="isWatch">The query asks for a watch, which only collections have.</param>
    /// <param name="fieldSelector">From the query.</param>
    public static RequestInfo Read(string method, string path, bool isWatch, string fieldSelector = "")
    {
        string[] parts = path.Trim('/').Split('/');
        RequestInfo? resource = parts switch
        {
            ["api", var version, _, ..] => Locate(parts[2..], method, isWatch) is { } found
                ? found with { Version = version }
                : null,
            ["apis", var group, var version, _, ..] => Locate(parts[3..], method, isWatch) is { } found
                ? found with { Group = group, Version = version }
                : null,
            _ => null,
        };
        return resource is null
            ? new RequestInfo { Path = path, Verb = method is "GET" or "HEAD" ? "get" : method.ToLowerInvariant() }
            : resource with { Path = path, Name = NameOf(resource, fieldSelector), FieldSelector = fieldSelector };
    }

    private static RequestInfo? Locate(string[] parts, string method, bool isWatch)
    {
        // The deprecated form /api/v1/watch/namespaces/default/pods.
        bool isOldWatch = parts is ["watch", _, ..];
        if (isOldWatch)
        {
            parts = parts[1..];
        }

        bool hasGap = HasEmptySegment(parts);
        string ns = parts is ["namespaces", var name, ..] ? name : "";
        if (parts is ["namespaces", _, not ("status" or "finalize"), ..])
        {
            parts = parts[2..];
            hasGap |= HasEmptySegment(parts);
        }

        string target = parts.Length > 1 ? parts[1] : "";
        return hasGap ? null : new RequestInfo
        {
            Path = "",
            IsResource = true,
            IsCollection = target.Length == 0,
            IsOldWatch = isOldWatch,
            Verb = isOldWatch ? VerbOfOldWatch(method) : VerbOf(method, target.Length == 0, isWatch),
            Namespace = ns,
            Resource = parts[0],
            Name = target,
            // What follows "proxy" is the path on the other server.
            Subresource = parts is [_, _, "proxy", ..] ? "proxy" : string.Join('/', parts.Skip(2)),
        };
    }

    /// <summary>A path with an empty segment names nothing.</summary>
    private static bool HasEmptySegment(string[] parts) => parts is ["", ..] or [_, "", ..] or [_, _, "", ..];

    /// <summary>These paths can only be watched.</summary>
    private static string VerbOfOldWatch(string method) =>
        method is "GET" or "HEAD" ? "watch" : method.ToLowerInvariant();

    private static string VerbOf(string method, bool isCollection, bool isWatch) => method switch
    {
        "GET" or "HEAD" => !isCollection ? "get" : isWatch ? "watch" : "list",
        "POST" => "create",
        "PUT" => "update",
        "PATCH" => "patch",
        "DELETE" => isCollection ? "deletecollection" : "delete",
        _ => method.ToLowerInvariant(),
    };

    /// <summary>
    /// The name in the path. For a list or watch, the name that a field selector requires: a user who may see one
    /// object can watch it this way.
    /// </summary>
    private static string NameOf(RequestInfo info, string fieldSelector)
    {
        if (info.Name.Length > 0 || info.Verb is not ("list" or "watch")
            || !fieldSelector.Contains("metadata.name", StringComparison.Ordinal))
        {
            return info.Name;
        }

        try
        {
            string? name = FieldSelectorText.Parse(fieldSelector)
                .FirstOrDefault(static field => field is { Field: "metadata.name", IsEqual: true })?.Value;
            return name is null || name.Contains('/', StringComparison.Ordinal) ? "" : name;
        }
        catch (FormatException)
        {
            // An invalid selector is refused later, after authorization.
            return "";
        }
    }
}
