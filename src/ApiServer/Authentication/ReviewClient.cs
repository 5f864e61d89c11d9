using System.Net.Http.Headers;
using System.Net.Sockets;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Base.Tasks;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Posts reviews to a webhook that a kubeconfig names (apiserver, pkg/util/webhook/webhook.go). The response of a
/// failing webhook is not passed on: it may echo the review, which can contain a token.
/// </summary>
/// <param name="webhook">The webhook's address, and a handler that has the credentials.</param>
/// <param name="version">The API version of the reviews: "v1" or "v1beta1".</param>
/// <param name="logger">Logs failures of the webhook.</param>
internal sealed class ReviewClient(
    (Uri Url, HttpMessageHandler Handler) webhook, string version, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromSeconds(30);

    private const int ResponseBytesMax = 1 << 20;

    /// <summary>Upstream's number of attempts; the retry delays are upstream's too.</summary>
    private const int TriesMax = 5;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    private readonly HttpMessageHandler _handler = WebhookHandler.WithRetries(webhook.Handler, time);

    private readonly string _displayUrl =
        webhook.Url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);

    private long _reportedAt = time.GetTimestamp() - (long)(ReportInterval.TotalSeconds * time.TimestampFrequency);

    /// <summary>For all attempts together.</summary>
    public TimeSpan Timeout { get; init; } = TimeoutMax;

    /// <summary>By default as upstream (apiserver, pkg/server/options: DefaultAuthWebhookRetryBackoff).</summary>
    public TimeSpan FirstRetryDelay { get; init; } = TimeSpan.FromMilliseconds(500);

    public Action<ReviewAttempt>? Observer { get; init; }

    /// <summary>The answered review, or why there is none.</summary>
    /// <param name="review">JSON, in version v1.</param>
    public Task<(ApiDocument? Response, string Error)> PostAsync(
        KindDescription kind, byte[] review, CancellationToken cancellation) => PostAsync(
            kind.Name,
            version == "v1" ? review : ToBeta(kind, review),
            body => ObjectJson.Read(kind, body),
            cancellation);

    /// <summary>Posts a review for a kind that the server does not serve.</summary>
    public async Task<(T? Response, string Error)> PostAsync<T>(
        string kind, byte[] review, Func<byte[], T> decode, CancellationToken cancellation)
        where T : class
    {
        using var deadline = new CancellationTokenSource(Timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellation);
        (WebhookReply reply, TimeSpan elapsed) = await SendWithRetriesAsync(review, linked.Token);
        (T? response, string error) = reply.Body is null ? (null, reply.Error) : Read(kind, reply.Body, decode);
        string result = response is not null ? ReviewAttempt.Success
            : cancellation.IsCancellationRequested ? ReviewAttempt.Canceled
            : FailureOf(reply);
        Observer?.Invoke(new(result, elapsed, IsLast: true));
        cancellation.ThrowIfCancellationRequested();
        if (response is not null)
        {
            logger.Recovered(nameof(ApiLogMessages.ReviewFailed), _displayUrl);
        }
        else if (time.GetElapsedTime(Volatile.Read(ref _reportedAt)) >= ReportInterval)
        {
            Volatile.Write(ref _reportedAt, time.GetTimestamp());
            logger.ReviewFailed(_displayUrl, kind, error);
        }

        return (response, error);
    }

    private static string FailureOf(WebhookReply reply) =>
        reply is { IsTimeout: true } or { Code: 504 } ? ReviewAttempt.Timeout : ReviewAttempt.Error;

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

    private static (T? Response, string Error) Read<T>(string kind, byte[] body, Func<byte[], T> decode)
        where T : class
    {
        string error = $"the webhook's response is not a {kind}";
        try
        {
            return DocumentNode.Parse(body) is DocumentObject response
                && (response.Find("kind") is not DocumentScalar named || named.Is(kind) || named.Is(""))
                ? (decode(body), "")
                : (null, error);
        }
        catch (ObjectFormatException)
        {
            return (null, error);
        }
    }

    /// <summary>Returns the last attempt, whose result is known only once its response is decoded.</summary>
    private async Task<(WebhookReply Reply, TimeSpan Elapsed)> SendWithRetriesAsync(
        byte[] review, CancellationToken deadline)
    {
        for (int tries = 1; ; tries++)
        {
            long started = time.GetTimestamp();
            (WebhookReply reply, bool isTransient) = await SendAsync(review, deadline);
            TimeSpan elapsed = time.GetElapsedTime(started);
            if (!isTransient || tries == TriesMax)
            {
                return (reply, elapsed);
            }

            await Task.Delay(FirstRetryDelay * Math.Pow(1.5, tries - 1), time, deadline).IgnoreCancellation();
            if (deadline.IsCancellationRequested)
            {
                return (reply, elapsed);
            }

            Observer?.Invoke(new(FailureOf(reply), elapsed, IsLast: false));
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
                return (new(null, CallErrors.Of(code, body: "")) { Code = code }, code is 429 or (>= 500 and not 503));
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
                new(null, $"Post \"{_displayUrl}\": {why}") { IsTimeout = deadline.IsCancellationRequested },
                exception.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionReset }
                    or HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded });
        }
    }
}
