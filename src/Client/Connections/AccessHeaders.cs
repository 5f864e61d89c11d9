using System.Net;

namespace Keelson.Client.Connections;

/// <summary>Adds the impersonation headers and the Host header to each request.</summary>
internal sealed class AccessHeaders(ServerAccess access, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <summary>.NET takes the name for SNI and for the certificate check from the Host header alone.</summary>
    private readonly string? _host = access.ServerName.Length > 0 && access.Server.Scheme == Uri.UriSchemeHttps
        ? new UriBuilder(access.Server) { Host = access.ServerName }.Uri.Authority
        : null;

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.Host = _host;
        foreach ((string name, string[] values) in access.Impersonation)
        {
            // Only in HTTP/1.1 can each value get a line of its own.
            if (values.Length > 1)
            {
                request.Version = HttpVersion.Version11;
            }

            HeaderValue.Set(request.Headers, name, [.. values.Select(static value => HeaderValue.Of(value.Trim(' ')))]);
        }

        return base.SendAsync(request, cancellationToken);
    }
}
