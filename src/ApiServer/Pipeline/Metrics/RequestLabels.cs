using System.Collections.Frozen;
using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Pipeline.Metrics;

/// <summary>The labels of a request's metrics (apiserver, pkg/endpoints/metrics/metrics.go).</summary>
internal readonly record struct RequestLabels(
    string Verb, string Group, string Version, string Resource, string Subresource, string Scope, string DryRun)
{
    /// <summary>Subresources that count as connections, whatever the method is.</summary>
    private static readonly FrozenSet<string> Connections =
        FrozenSet.Create("attach", "exec", "log", "portforward", "proxy");

    /// <summary>Long-running.</summary>
    public bool IsLongRunning => Verb is "WATCH" or "CONNECT";

    public static RequestLabels Of(RequestInfo info, HttpRequest request) => info.IsResource
        ? new RequestLabels(
            VerbOf(info, request), info.Group, info.Version, info.Resource, info.Subresource, ScopeOf(info),
            DryRunOf(request))
        : new RequestLabels("GET", "", "", "", info.Path, "", "");

    private static string VerbOf(RequestInfo info, HttpRequest request) => info.Verb switch
    {
        _ when Connections.Contains(info.Subresource) => "CONNECT",
        "get" => "GET",
        "list" => "LIST",
        "watch" => "WATCH",
        "create" => "POST",
        "update" => "PUT",
        "patch" => request.ContentType?.StartsWith("application/apply-patch+yaml", StringComparison.Ordinal) == true
            ? "APPLY"
            : "PATCH",
        "delete" or "deletecollection" => "DELETE",
        _ => "other",
    };

    private static string ScopeOf(RequestInfo info) => info.Name.Length > 0 || info.Verb == "create" ? "resource"
        : info.Namespace.Length > 0 ? "namespace"
        : "cluster";

    private static string DryRunOf(HttpRequest request) => request.Parameters("dryRun") switch
    {
        [] or [""] => "",
        ["All"] => "All",
        _ => "invalid",
    };
}
