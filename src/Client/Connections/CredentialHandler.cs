using System.Net;
using System.Net.Http.Headers;

namespace Keelson.Client.Connections;

/// <summary>Adds the user's credentials to each request.</summary>
internal sealed class CredentialHandler(IUserCredentials credentials, HttpMessageHandler inner)
    : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        AuthenticationHeaderValue? value = await credentials.GetAsync(cancellationToken);
        request.Headers.Authorization = value;
        HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
        if (response.StatusCode == HttpStatusCode.Unauthorized)
        {
            credentials.Invalidate(value);
        }

        return response;
    }
}
