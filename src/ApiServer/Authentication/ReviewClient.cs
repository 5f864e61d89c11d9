using System.Net.Http.Headers;
using System.Net.Sockets;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Posts reviews to a webhook that a kubeconfig names (apiserver, pkg/util/webhook/webhook.go). The response of a
/// failing webhook is not passed on: it may echo the review, which can contain a token.
/// </summary>
/// <param name="webhook">Its address, and a handler that has the credentials.</param>
/// <param name="version">Of the reviews: "v1" or "v1beta1".</param>
/// <param name="logger">Logs failures of the webhook.</param>
internal sealed class ReviewClient(
    (Uri Url, HttpMessageHandler Handler) webhook, string version, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromSeconds(30);

    private const int ResponseBytesMax = 1 << 20;

    /// <summary>Upstream's number of attempts; the retry delays are upstream's too.</summary>
    private const int TriesMax = 5;

    /// <summary>As upstream (apiserver, pkg/server/options: DefaultAuthWebhookRetryBackoff).</summary>
    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    private readonly HttpMessageHandler _handler = WebhookHandler.WithRetries(webhook.Handler, time);

    private readonly string _displayUrl =
        webhook.Url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);

    private long _reportedAt = time.GetTimestamp() - (long)(ReportInterval.TotalSeconds * time.TimestampFrequency);

    /// <summary>For all attempts together.</summary>
    public TimeSpan Timeout { get; init; } = TimeoutMax;

    /// <summary>The answered review, or why there is none.</summary>
    /// <param name="review">JSON, in version v1.</param>
    public async Task<(ApiDocument? Response, string Error)> PostAsync(
        KindDescription kind, byte[] review, CancellationToken cancellation)
    {
        using var deadline = new CancellationTokenSource(Timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellation);
        WebhookReply reply = await SendWithRetriesAsync(version == "v1" ? review : ToBeta(kind, review), linked.Token);
        cancellation.ThrowIfCancellationRequested();
        (ApiDocument? response, string error) = reply.Body is null ? (null, reply.Error) : Read(kind, reply.Body);
        if (response is null && time.GetElapsedTime(Volatile.Read(ref _reportedAt)) >= ReportInterval)
        {
            Volatile.Write(ref _reportedAt, time.GetTimestamp());
            logger.ReviewFailed(kind.Name, _displayUrl, error);
        }

        return (response, error);
    }

    /// <summary>The versions differ in the name of one field.</summary>
    private static byte[] ToBeta(KindDescription kind, byte[] review)
    {
        var document = (DocumentObject)DocumentNode.Parse(review);
        document.Members["apiVersion"] = new DocumentScalar(ScalarKind.Text, $"{kind.Group}/v1beta1");
        if (document.Find("spec") is DocumentObject spec && spec.Members.Remove("groups", out DocumentNode? groups))
        {
            spec.Members["group"] = groups;
        }

        return JsonBytes.Of(document.WriteTo);
    }

    private static (ApiDocument? Response, string Error) Read(KindDescription kind, byte[] body)
    {
        string error = $"the webhook's response is not a {kind.Name}";
        try
        {
            return DocumentNode.Parse(body) is DocumentObject response
                && (response.Find("kind") is not DocumentScalar named || named.Is(kind.Name) || named.Is(""))
                ? (ObjectJson.Read(kind, body), "")
                : (null, error);
        }
        catch (ObjectFormatException)
        {
            return (null, error);
        }
    }

    private async Task<WebhookReply> SendWithRetriesAsync(byte[] review, CancellationToken deadline)
    {
        for (int tries = 1; ; tries++)
        {
            (WebhookReply reply, bool isTransient) = await SendAsync(review, deadline);
            if (!isTransient || tries == TriesMax)
            {
                return reply;
            }

            await Task.Delay(FirstRetryDelay * Math.Pow(1.5, tries - 1), time, deadline).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (deadline.IsCancellationRequested)
            {
                return reply;
            }
        }
    }

    private async Task<(WebhookReply Reply, bool MayPass)> SendAsync(byte[] review, CancellationToken deadline)
    {
        using var http = new HttpMessageInvoker(_handler, disposeHandler: false);
        using var request = new HttpRequestMessage(HttpMethod.Post, webhook.Url);
        request.Headers.TryAddWithoutValidation("Accept", "application/json, */*");
        request.Content = new ByteArrayContent(review);
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(MediaRange.Json);
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, deadline);
            if (!response.IsSuccessStatusCode)
            {
                int code = (int)response.StatusCode;
                return (new(null, CallErrors.Of(code, body: "")), code is 429 or (>= 500 and not 503));
            }

            await response.Content.LoadIntoBufferAsync(ResponseBytesMax, deadline);
            return (new(await response.Content.ReadAsByteArrayAsync(deadline)), false);
        }
        catch (Exception exception) when (
            exception is HttpRequestException or IOException or OperationCanceledException or FormatException
                or InvalidDataException)
        {
            string why = deadline.IsCancellationRequested ? "context deadline exceeded" : CallErrors.Of(exception);
            // A pooled connection may have just been closed.
            return (
                new(null, $"Post \"{_displayUrl}\": {why}"),
                exception.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionReset }
                    or HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded });
        }
    }
}
