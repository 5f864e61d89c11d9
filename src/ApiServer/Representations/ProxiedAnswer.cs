using System.Net.Http.Headers;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Streams;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Keelson.ApiServer.Representations;

/// <summary>
/// Passes a request on to another server, and its response back (apimachinery, pkg/util/proxy/upgradeaware.go).
/// </summary>
/// <param name="backend">The other server.</param>
/// <param name="prefix">The path at which clients see the root of the other server.</param>
internal sealed class ProxiedAnswer(Backend backend, string prefix) : Answer
{
    /// <summary>These concern one connection (RFC 9110, section 7.6.1), or this server alone.</summary>
    private static readonly HashSet<string> OwnHeaders = new(StringComparer.OrdinalIgnoreCase)
    {
        "Authorization", "Connection", "Expect", "Host", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authorization",
        "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade",
    };

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        using HttpRequestMessage request = CreateRequest(http);
        try
        {
            using HttpResponseMessage response = await backend.Client.SendAsync(request, cancellation);
            CopyHeaders(response, http.Response.Headers);
            await new RelayedAnswer(response).SendAsync(http, cancellation);
        }
        catch (HttpRequestException exception) when (!http.Response.HasStarted)
        {
            StatusError error = StatusErrors.Unavailable($"error trying to reach service: {exception.Message}");
            await OfError(error with { RetryAfterSeconds = 0 }).SendAsync(http, cancellation);
        }
    }

    private static bool IsPassed(string header) => !OwnHeaders.Contains(header)
        && !header.StartsWith("Impersonate-", StringComparison.OrdinalIgnoreCase)
        && !header.StartsWith("X-Remote-", StringComparison.OrdinalIgnoreCase);

    private HttpRequestMessage CreateRequest(HttpContext http)
    {
        HttpRequestMessage request = backend.CreateRequest(new HttpMethod(http.Request.Method));
        if (http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? http.Request.ContentLength > 0)
        {
            request.Content = new StreamContent(http.Request.Body);
        }

        foreach ((string name, StringValues values) in http.Request.Headers.Where(static one => IsPassed(one.Key)))
        {
            if (!request.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
            }
        }

        request.Headers.TryAddWithoutValidation("X-Forwarded-Uri", http.Request.Path.ToUriComponent());
        if (http.Connection.RemoteIpAddress is { } client)
        {
            request.Headers.TryAddWithoutValidation("X-Forwarded-For", client.ToString());
        }

        return request;
    }

    private void CopyHeaders(HttpResponseMessage response, IHeaderDictionary headers)
    {
        foreach ((string name, HeaderStringValues values) in response.Headers.NonValidated
            .Concat(response.Content.Headers.NonValidated).Where(static one => IsPassed(one.Key)))
        {
            headers[name] = values.ToArray();
        }

        if (headers.Location is [{ } location])
        {
            headers.Location = Redirect(location);
        }
    }

    /// <summary>A redirection within the other server leads through this one again.</summary>
    private string Redirect(string location)
    {
        string origin = $"{backend.Target.Scheme}://{backend.Host ?? backend.Target.Authority}/";
        string path =
            location.StartsWith(origin, StringComparison.Ordinal) ? location[(origin.Length - 1)..] : location;
        return path is ['/'] or ['/', not '/', ..] && !path.StartsWith(prefix, StringComparison.Ordinal)
            ? prefix + path
            : path;
    }
}
