using System.Net;
using System.Net.Security;
using System.Text;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Base.Net;
using Keelson.Client.Connections;

namespace Keelson.ApiServer.Transport;

/// <summary>Makes the clients that send requests to nodes and pods.</summary>
internal sealed class Dialer
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(30);

    /// <summary>A connection keeps the certificate that it was made with, which must not expire under it.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromDays(1);

    /// <summary>Knows no tunnels.</summary>
    public static Dialer Direct { get; } = new();

    /// <summary>Null to dial every node and pod at its address.</summary>
    public NodeDialer? Nodes { get; init; }

    /// <summary>Takes the place of all networks; null for none.</summary>
    public Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? Connect { get; init; }

    /// <param name="tls">The trusted CAs and the client certificate.</param>
    /// <param name="connectTimeout">How long a server may take to accept a connection; null for the default.</param>
    /// <param name="keyVersion">Changes when the client certificate does; null if it never does.</param>
    public HttpMessageInvoker CreateClient(
        SslClientAuthenticationOptions tls, TimeSpan? connectTimeout = null, Func<int>? keyVersion = null)
    {
        HttpMessageHandler Create() => Wrap(CreatePool(tls, connectTimeout));
        return new(keyVersion is null ? Create() : new RecyclingHandler(keyVersion, Create));
    }

    /// <summary>For a caller that changes the pool before it passes it to <see cref="Wrap"/>.</summary>
    /// <inheritdoc cref="CreateClient" path="/param"/>
    public SocketsHttpHandler CreatePool(SslClientAuthenticationOptions tls, TimeSpan? connectTimeout = null) =>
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
        }.DialWith(Connect ?? DialAsync);

    public HttpMessageHandler Wrap(SocketsHttpHandler pool) =>
        new DialingHandler(Nodes is null || Connect is not null ? pool : new TunnelRouting(pool));

    private async ValueTask<Stream> DialAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        if (Nodes is null || TunnelRouting.Find(context) is not var (target, url))
        {
            return await TransportDefaults.DialAsync(context.DnsEndPoint, KeepAlive, cancellation);
        }

        var address = new DnsEndPoint(url.IdnHost, url.Port);
        return await Nodes.OpenAsync(
            target, async token => await TransportDefaults.DialAsync(address, KeepAlive, token), cancellation);
    }
}
