using System.Net;
using System.Net.Security;
using System.Text;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Base.Net;
using Keelson.Client.Connections;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>
/// Gets an issuer's documents, which is too rare to keep a connection. Proxy environment variables apply, as in Go.
/// .NET follows no redirect to plain HTTP, and sends no access token after a redirect.
/// </summary>
/// <param name="bundle">PEM; empty for the machine's own roots.</param>
/// <param name="bytesMax">The largest size of a response, after decompression.</param>
internal sealed class IssuerClient(string bundle, int bytesMax) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        SslOptions = BundleTrust.Apply(Encoding.ASCII.GetBytes(bundle), new SslClientAuthenticationOptions()),
        AutomaticDecompression = DecompressionMethods.GZip,
        MaxResponseHeadersLength = TransportDefaults.ResponseHeaderKibibytesMax,
        UseCookies = false,
    }.DialByProxyRules())
    {
        MaxResponseContentBufferSize = bytesMax,
        // Web application firewalls refuse requests without it.
        DefaultRequestHeaders = { { "User-Agent", WebhookHandler.UserAgent } },
    };

    /// <summary>Sent as a bearer token, unless it is empty.</summary>
    public string AccessToken { get; init; } = "";

    /// <exception cref="IOException">No document arrived.</exception>
    public async Task<byte[]> GetAsync(Uri url, CancellationToken cancellation)
    {
        try
        {
            _http.DefaultRequestHeaders.Authorization = AccessToken.Length > 0 ? new("Bearer", AccessToken) : null;
            return await _http.GetByteArrayAsync(url, cancellation);
        }
        catch (Exception exception) when (
            exception is HttpRequestException or OperationCanceledException or InvalidDataException or FormatException)
        {
            string why = cancellation.IsCancellationRequested ? "request timed out" : CallErrors.Of(exception);
            throw new IOException($"Get \"{url}\": {why}", exception);
        }
    }

    public void Dispose() => _http.Dispose();
}
