using System.Net;
using Keelson.Client.Connections;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>
/// Names the caller and follows redirects, as Go's HTTP client does. .NET's own redirects would drop the credentials,
/// and know nothing of a service's name that stands for the address of a pod.
/// </summary>
internal sealed class WebhookHandler(HttpMessageHandler inner, bool mayLeaveHost) : DelegatingHandler(inner)
{
    public static readonly string UserAgent = $"kube-apiserver/v{KubernetesVersion.Newest} (keelson)";

    private const int RequestsMax = 10;

    /// <summary>Also repeats a call when the webhook asks for that with Retry-After, as client-go does.</summary>
    /// <param name="inner">Sends single requests.</param>
    /// <param name="mayLeaveHost">False if the inner handler adds credentials.</param>
    public static HttpMessageHandler WithRetries(
        HttpMessageHandler inner, TimeProvider time, bool mayLeaveHost = false) =>
        new RetryAfterHandler(time, new WebhookHandler(inner, mayLeaveHost));

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!request.Headers.Contains("User-Agent"))
        {
            request.Headers.TryAddWithoutValidation("User-Agent", UserAgent);
        }

        for (int count = 0; count < RequestsMax; count++)
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            if ((int)response.StatusCode is not (301 or 302 or 303 or 307 or 308)
                || response.Headers.Location is not { } location)
            {
                return response;
            }

            response.Dispose();
            Redirect(request, location);
            if (response.StatusCode < HttpStatusCode.TemporaryRedirect)
            {
                (request.Method, request.Content) = (HttpMethod.Get, null);
            }
        }

        throw new HttpRequestException($"stopped after {RequestsMax} redirects");
    }

    private void Redirect(HttpRequestMessage request, Uri location)
    {
        Uri dialed = request.RequestUri!;
        if (!Uri.TryCreate(dialed, location, out Uri? next)
            || (next.Scheme != dialed.Scheme && next.Scheme != Uri.UriSchemeHttps))
        {
            throw new HttpRequestException($"expected a redirect to an https URL, found \"{location}\"");
        }

        var named = new Uri($"{dialed.Scheme}://{request.Headers.Host ?? dialed.Authority}");
        if (next.Scheme == named.Scheme && (next.Authority == named.Authority || next.Authority == dialed.Authority))
        {
            request.RequestUri = new Uri(dialed.GetLeftPart(UriPartial.Authority) + next.PathAndQuery);
            return;
        }

        request.Headers.Host = null;
        request.RequestUri = mayLeaveHost || next.Host == dialed.Host
            ? next
            : throw new HttpRequestException(
                $"a redirect would take the credentials to {next.Host}: put that address into the kubeconfig");
    }
}
