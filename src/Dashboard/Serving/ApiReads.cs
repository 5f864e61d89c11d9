using Keelson.Client.Connections;
using Keelson.Client.History;
using Microsoft.AspNetCore.Http;

namespace Keelson.Dashboard.Serving;

/// <summary>
/// What the page reads from the API server on demand. It is no proxy: the paths are made here, so the
/// page cannot reach a Secret or an exec with the user's credentials.
/// </summary>
internal sealed class ApiReads(HttpConnection server, HistoryReads history)
{
    private const int LogLines = 500;
    private const int LastLines = 12;
    private const int LastLinesBytesMax = 256 << 10;

    /// <summary>For a response to begin. A log may then stay open for as long as it is read.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>False if the request is for nothing that the page shows.</summary>
    public async Task<bool> TrySendAsync(HttpContext http, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(Timeout);
        if (http.Request.Query["namespace"].ToString() is { Length: > 0 } space && !IsName(space))
        {
            return false;
        }

        if (await history.AnswerAsync(http.Request, patience.Token) is { } json)
        {
            await http.Response.Body.WriteAsync(json, cancellation);
            return true;
        }

        if (PathFor(http.Request) is not { } path)
        {
            return false;
        }

        // The body is passed on as it arrives, as plain text whatever it is.
        using HttpResponseMessage reply = await server.OpenAsync(path, patience.Token, "application/json, */*");
        patience.CancelAfter(System.Threading.Timeout.InfiniteTimeSpan);
        await http.Response.Body.FlushAsync(cancellation);
        await reply.Content.CopyToAsync(http.Response.Body, cancellation);
        return true;
    }

    private static string? PathFor(HttpRequest request)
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
            "/api/usage" => "/apis/metrics.k8s.io/v1beta1/nodes",
            "/api/changes" =>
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

    /// <summary>Nothing that could leave its segment of a path.</summary>
    private static bool IsName(string text) => text.Length > 0 && char.IsAsciiLetterOrDigit(text[0])
        && text.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.');
}
