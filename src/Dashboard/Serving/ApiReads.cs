using Keelson.Client.Connections;
using Keelson.Client.History;
using Microsoft.AspNetCore.Http;

namespace Keelson.Dashboard.Serving;

/// <summary>
/// The six things that the page reads from the API server on demand. It is no proxy: the paths are made here, so the
/// page cannot reach a Secret or an exec with the user's credentials.
/// </summary>
internal sealed class ApiReads(HttpConnection server)
{
    private const int LogLines = 500;
    private const int LastLines = 12;
    private const int LastLinesBytesMax = 256 << 10;

    /// <summary>Null if the request is for none of them.</summary>
    public static string? PathFor(HttpRequest request)
    {
        string Pass(params string[] names) => string.Join(
            '&',
            from name in names
            where request.Query.ContainsKey(name)
            select $"{name}={Uri.EscapeDataString(request.Query[name].ToString())}");

        (string space, string pod) = ($"{request.Query["namespace"]}", $"{request.Query["pod"]}");
        return request.Path.Value switch
        {
            "/api/store" => "/keelson/store",
            "/api/status" => "/keelson/status",
            "/api/usage" => "/apis/metrics.k8s.io/v1beta1/nodes",
            "/api/changes" when space.Length == 0 || IsName(space) =>
                $"{ChangeList.PathOf(space)}?{Pass("resource", "name", "until", "controllers", "limit", "continue")}",
            "/api/log" when IsName(space) && IsName(pod) =>
                $"/api/v1/namespaces/{space}/pods/{pod}/log?follow=true&tailLines={LogLines}&"
                + Pass("container", "previous"),
            "/api/tail" when IsName(space) && IsName(pod) =>
                $"/api/v1/namespaces/{space}/pods/{pod}/log?tailLines={LastLines}&limitBytes={LastLinesBytesMax}&"
                + Pass("container"),
            _ => null,
        };
    }

    /// <summary>Passes the body on as it arrives, as plain text whatever it is.</summary>
    public async Task SendAsync(string path, HttpResponse response, CancellationToken cancellation)
    {
        using HttpResponseMessage reply = await server.OpenAsync(path, cancellation, "application/json, */*");
        await response.Body.FlushAsync(cancellation);
        await reply.Content.CopyToAsync(response.Body, cancellation);
    }

    /// <summary>Nothing that could leave its segment of a path.</summary>
    private static bool IsName(string text) => text.Length > 0 && char.IsAsciiLetterOrDigit(text[0])
        && text.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.');
}
