using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// Passes a request on to another server, and its response back, each piece when it comes (apimachinery,
/// pkg/util/proxy: upgradeaware.go, transport.go).
/// </summary>
/// <param name="prefix">The path at which clients see the root of the other server.</param>
internal sealed class ProxiedResponse(Backend backend, string prefix) : Response
{
    private const int BlockBytes = 16 * 1024;

    /// <summary>
    /// Set for an aggregated server, which gets the requesting user in headers. It may not redirect, because clients
    /// would follow with their credentials (CVE-2022-3172).
    /// </summary>
    public UserInfo? User { get; init; }

    public static bool IsUpgrade(HttpContext http) => http.Request.Headers.Upgrade.Count > 0
        && http.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true };

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        bool isUpgrade = IsUpgrade(http);
        using HttpRequestMessage request = CreateRequest(http, isUpgrade);
        try
        {
            using HttpResponseMessage response = await backend.Client.SendAsync(request, cancellation);
            await ((int)response.StatusCode switch
            {
                StatusCodes.Status101SwitchingProtocols when isUpgrade => ConnectAsync(response, http, cancellation),
                var code when code < (isUpgrade ? StatusCodes.Status400BadRequest : StatusCodes.Status200OK) =>
                    OfError(Failure($"invalid upgrade response: status code {code}")).SendAsync(http, cancellation),
                >= 300 and < 400 when User is not null && response.Headers.NonValidated.Contains("Location") =>
                    DocumentResponse.OfText(
                        "the backend attempted to redirect this request, which is not permitted",
                        StatusCodes.Status502BadGateway).SendAsync(http, cancellation),
                _ => RelayAsync(response, http, cancellation),
            });
        }
        catch (HttpRequestException exception)
            when (!http.Response.HasStarted && RequestRefusal.IsCause(exception.GetBaseException()))
        {
            await DocumentResponse.TooManyRequests().SendAsync(http, cancellation);
        }
        catch (HttpRequestException exception) when (!http.Response.HasStarted)
        {
            // The message itself often says only that there was an error.
            string why = exception.HttpRequestError == HttpRequestError.ConnectionError
                ? exception.Message
                : exception.GetBaseException().Message;
            StatusError error = isUpgrade
                ? Failure($"error dialing backend: {why}")
                : StatusErrors.Unavailable($"error trying to reach service: {why}") with
                {
                    RetryAfterSeconds = 0,
                    Causes = HasTimedOut(exception) ? [new() { Reason = WellKnown.BackendTimeoutCause }] : [],
                };
            await OfError(error).SendAsync(http, cancellation);
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException && http.Response.HasStarted)
        {
            // The other server broke off. The client must not mistake a partial response for a complete one.
            http.Abort();
        }
    }

    private static bool HasTimedOut(Exception exception) =>
        exception.GetBaseException() is TimeoutException or SocketException { SocketErrorCode: SocketError.TimedOut };

    private static StatusError Failure(string message) => new(StatusCodes.Status500InternalServerError, "", message);

    private static async Task ConnectAsync(
        HttpResponseMessage response, HttpContext http, CancellationToken cancellation)
    {
        ProxyHeaders.Copy(response, http.Response.Headers);
        http.Response.Headers.Upgrade = response.Headers.Upgrade.ToString();
        await using Stream server = await response.Content.ReadAsStreamAsync(cancellation);
        await using Stream user = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        await UpgradeRelay.PassAsync(user, server, cancellation);
    }

    private static async Task CopyAsync(Stream from, PipeWriter to, HtmlLinks? page, CancellationToken cancellation)
    {
        byte[] block = new byte[BlockBytes];
        int count;
        while ((count = await from.ReadAsync(block, cancellation)) > 0)
        {
            if (page is null)
            {
                to.Write(block.AsSpan(0, count));
            }
            else
            {
                page.Write(block.AsSpan(0, count), to);
            }

            await to.FlushAsync(cancellation);
        }

        page?.Finish(to);
    }

    private HttpRequestMessage CreateRequest(HttpContext http, bool isUpgrade)
    {
        HttpRequestMessage request = backend.CreateRequest(new HttpMethod(http.Request.Method));
        if (isUpgrade)
        {
            request.Headers.TryAddWithoutValidation("Connection", "Upgrade");
            request.Headers.TryAddWithoutValidation("Upgrade", http.Request.Headers.Upgrade.AsEnumerable());
        }
        else if (http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? http.Request.ContentLength > 0)
        {
            request.Content = new ForwardedBody(http.Request.Body);
        }

        ProxyHeaders.Copy(http, request);
        if (User is not null)
        {
            FrontProxy.SetUser(request, User);
        }

        return request;
    }

    private async Task RelayAsync(HttpResponseMessage response, HttpContext http, CancellationToken cancellation)
    {
        string host = http.Request.Host.Value ?? "";
        string address = backend.Target.Authority;
        var links = new ProxyLinks(
            prefix, host, backend.Host is { } name && name != host ? [address, name] : [address]);
        IHeaderDictionary headers = http.Response.Headers;
        http.Response.StatusCode = (int)response.StatusCode;
        ProxyHeaders.Copy(response, headers);
        if (headers.Location is [{ } location])
        {
            headers.Location = links.Rewrite(location);
        }

        // Partial content is not rewritten: that would shift its byte range.
        string encoding = headers.ContentEncoding.ToString();
        bool isPage = response.Content.Headers.ContentType?.MediaType == "text/html" && encoding is ("" or "gzip")
            && response.StatusCode != HttpStatusCode.PartialContent;
        if (isPage)
        {
            headers.ContentLength = null;
            headers.Remove("Content-Encoding");
        }

        // Send the headers now: the server may take long to send its body.
        await http.Response.StartAsync(cancellation);
        await http.Response.BodyWriter.FlushAsync(cancellation);
        await using Stream body = await response.Content.ReadAsStreamAsync(cancellation);
        await using Stream plain =
            isPage && encoding.Length > 0 ? new GZipStream(body, CompressionMode.Decompress) : body;
        await CopyAsync(plain, http.Response.BodyWriter, isPage ? new HtmlLinks(links.Rewrite) : null, cancellation);
    }
}
