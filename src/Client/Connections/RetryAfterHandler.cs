using System.Net;

namespace Keelson.Client.Connections;

/// <summary>
/// Sends a request again when a busy server asks for that, after the time that it names (client-go,
/// rest/with_retry.go).
/// </summary>
internal sealed class RetryAfterHandler(TimeProvider time, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const int RetriesMax = 10;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (int retries = 0; ; retries++)
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            if (retries == RetriesMax || FindDelay(response) is not { } delay)
            {
                return response;
            }

            response.Dispose();
            await Task.Delay(delay, time, cancellationToken);
        }
    }

    /// <summary>Null if the response is not retried, but returned to the caller.</summary>
    private static TimeSpan? FindDelay(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError
            ? response.Headers.RetryAfter?.Delta
            : null;
}
