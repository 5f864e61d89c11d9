using System.Buffers;
using System.Text.Json;
using Keelson.Client;
using Keelson.Dashboard.Following;
using Keelson.Dashboard.Verdicts;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Dashboard.Serving;

/// <summary>Handles the browser's requests. None of them changes anything in the cluster.</summary>
internal sealed class PageApplication(PageAccess access, ClusterView view, ApiReads api, CancellationToken stopping)
    : IHttpApplication<HttpContext>
{
    /// <summary>Only the page's own files run, and with trusted types no string can become markup or script.</summary>
    private const string ContentPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
        + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
        + "require-trusted-types-for 'script'; trusted-types 'none'";

    /// <summary>However busy the cluster is, the page is drawn no more often.</summary>
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A page that hears nothing for several of these knows that its connection is dead.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(HttpContext context)
    {
        IHeaderDictionary headers = context.Response.Headers;
        (headers.ContentSecurityPolicy, headers.XContentTypeOptions) = (ContentPolicy, "nosniff");
        (headers.CacheControl, headers.ContentType) = ("no-store", "text/plain; charset=utf-8");
        headers["Cross-Origin-Resource-Policy"] = headers["Cross-Origin-Opener-Policy"] = "same-origin";
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            await RouteAsync(context, end.Token);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            if (context.Response.HasStarted || end.IsCancellationRequested)
            {
                context.Abort();
                return;
            }

            // 401 is for the page's own session.
            int code =
                exception is ApiException { Code: not 401 } refusal ? refusal.Code : StatusCodes.Status502BadGateway;
            await ReplyAsync(context.Response, code, ReadFailure.Of(exception).Text);
        }
    }

    private static Task ReplyAsync(HttpResponse response, int code, string text)
    {
        response.StatusCode = code;
        return response.WriteAsync(text);
    }

    private async Task RouteAsync(HttpContext http, CancellationToken end)
    {
        (HttpRequest request, HttpResponse response) = (http.Request, http.Response);
        if (!PageAccess.IsFromOwnPage(request))
        {
            await ReplyAsync(
                response, StatusCodes.Status403Forbidden, "only the dashboard's own page, on localhost, may ask");
        }
        else if (request is { Method: "POST", Path.Value: "/session" })
        {
            if (access.Admit(request) is { } session)
            {
                await response.WriteAsync(session, end);
            }
            else
            {
                await ReplyAsync(response, StatusCodes.Status401Unauthorized, "the link has been used");
            }
        }
        else if (request.Method != "GET")
        {
            await ReplyAsync(response, StatusCodes.Status405MethodNotAllowed, "the dashboard only reads");
        }
        else if (!await PageFiles.TrySendAsync(http))
        {
            if (!access.HasSession(request))
            {
                await ReplyAsync(
                    response, StatusCodes.Status401Unauthorized, "open the link that `keelson dashboard` printed");
            }
            else if (request.Path == "/api/view")
            {
                await SendViewAsync(response, end);
            }
            else if (!await api.TrySendAsync(http, end))
            {
                await ReplyAsync(response, StatusCodes.Status404NotFound, "no such path");
            }
        }
    }

    /// <summary>Sends all rows and then their changes, as lines of JSON.</summary>
    private async Task SendViewAsync(HttpResponse response, CancellationToken end)
    {
        using ClusterView.Subscriber subscriber = view.Open();
        await using var json = new Utf8JsonWriter(response.BodyWriter);
        while (!subscriber.HasOverflowed)
        {
            bool hasMore = subscriber.Write(json);
            await json.FlushAsync(end);
            json.Reset();
            response.BodyWriter.Write("\n"u8);
            await response.BodyWriter.FlushAsync(end);
            if (!hasMore)
            {
                await Task.Delay(UpdateInterval, end);
                await Task.WhenAny(subscriber.Changed.WaitAsync(HeartbeatInterval, end));
            }
        }
    }
}
