using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Keelson.Base.Net;

/// <summary>
/// Connects to a store or a master directly, and through the proxy only if that fails. Go would begin with the proxy,
/// but many machines have one for the internet and do not list their own servers in NO_PROXY.
/// </summary>
internal sealed class ProxyFallback(DnsEndPoint server)
{
    /// <summary>Long enough for one lost packet, which TCP repeats after a second.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1.25);

    /// <summary>A server that was reached directly is merely down when that fails, which no proxy mends.</summary>
    private volatile bool _isNear;

    public IWebProxy Proxy { get; init; } = new EnvironmentProxy();

    /// <exception cref="SocketException">The server was not reached.</exception>
    public async Task<Stream> OpenAsync(CancellationToken cancellation)
    {
        // A tunnel takes HTTPS_PROXY with or without TLS (grpc-go, Documentation/proxy.md).
        Uri url = new UriBuilder("https", server.Host, server.Port).Uri;
        if (_isNear || Proxy.GetProxy(url) is not { Scheme: "http" or "https" } proxy)
        {
            return await OpenDirectlyAsync(cancellation);
        }

        return await AttemptRace.RunAsync(
            [OpenDirectlyAsync, token => OpenTunnelAsync(proxy, url, token)],
            HeadStart,
            failures => new SocketException(
                (int)((failures[0] as SocketException)?.SocketErrorCode ?? SocketError.HostUnreachable),
                $"{failures[0].Message}; through the proxy {proxy.Authority}: {failures[1].Message}"),
            cancellation);
    }

    private async Task<Stream> OpenDirectlyAsync(CancellationToken cancellation)
    {
        Stream stream = await TcpDialer.OpenAsync(server, cancellation);
        _isNear = true;
        return stream;
    }

    /// <summary>RFC 9110, 9.3.6. The connection leaves the handler's pool, and outlives it.</summary>
    private async Task<Stream> OpenTunnelAsync(Uri proxy, Uri url, CancellationToken cancellation)
    {
        using var http = new HttpMessageInvoker(new SocketsHttpHandler { AllowAutoRedirect = false }.DialDirectly());
        using var request = new HttpRequestMessage(HttpMethod.Connect, proxy);
        request.Headers.Host = $"{(url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost)}:{url.Port}";
        if (Proxy.Credentials?.GetCredential(proxy, "Basic") is { UserName.Length: > 0 } user)
        {
            string name = user.Domain.Length > 0 ? $"{user.Domain}\\{user.UserName}" : user.UserName;
            request.Headers.ProxyAuthorization =
                new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:{user.Password}")));
        }

        HttpResponseMessage response = await http.SendAsync(request, cancellation);
        if (response.StatusCode != HttpStatusCode.OK)
        {
            response.Dispose();
            throw new IOException($"{(int)response.StatusCode} {response.ReasonPhrase}");
        }

        return await response.Content.ReadAsStreamAsync(CancellationToken.None);
    }
}
