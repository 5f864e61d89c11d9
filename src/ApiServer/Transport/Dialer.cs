using System.Net.Security;
using System.Text;
using Keelson.Base.Net;
using Keelson.Client.Connections;

namespace Keelson.ApiServer.Transport;

/// <summary>Makes the clients that send requests to nodes and pods.</summary>
internal static class Dialer
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(30);

    /// <summary>A connection keeps the certificate that it was made with, which must not expire under it.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromDays(1);

    /// <param name="tls">The trusted CAs and the client certificate.</param>
    /// <param name="connectTimeout">How long a server may take to accept a connection; null for the default.</param>
    /// <param name="connect">Null for TCP to the request's address.</param>
    /// <param name="keyVersion">Changes when the client certificate does; null if it never does.</param>
    public static HttpMessageInvoker CreateClient(
        SslClientAuthenticationOptions tls,
        TimeSpan? connectTimeout = null,
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect = null,
        Func<int>? keyVersion = null)
    {
        DialingHandler Create() => new(CreateHandler(tls, connectTimeout, connect));
        return new(keyVersion is null ? Create() : new RecyclingHandler(keyVersion, Create));
    }

    /// <inheritdoc cref="CreateClient"/>
    public static SocketsHttpHandler CreateHandler(
        SslClientAuthenticationOptions tls,
        TimeSpan? connectTimeout = null,
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect = null) =>
        new SocketsHttpHandler
        {
            SslOptions = tls,
            // Cookies must not leak between users, and a node must not redirect this server's credentials elsewhere.
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = connectTimeout ?? ConnectTimeout,
            PooledConnectionLifetime = ConnectionLifetime,
            MaxResponseHeadersLength = TransportDefaults.ResponseHeaderKibibytesMax,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
            // Latin-1 keeps every byte, whatever encoding the server meant.
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
        }.DialWith(connect ?? (static (context, stop) => TransportDefaults.DialAsync(context, KeepAlive, stop)));
}
