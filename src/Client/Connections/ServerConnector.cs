using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using Keelson.Base.Net;

namespace Keelson.Client.Connections;

/// <summary>Makes connections from what a configuration says.</summary>
internal static class ServerConnector
{
    /// <summary>
    /// How long a connection may receive nothing before it is pinged (apimachinery, pkg/util/net/http.go).
    /// </summary>
    private static readonly TimeSpan DefaultKeepAlive = TimeSpan.FromSeconds(30);

    /// <param name="access">Where to, and as whom.</param>
    /// <param name="userAgent">Names the program.</param>
    /// <param name="time">For the expiry of credentials.</param>
    /// <param name="keepAlive">
    /// A server that sends nothing for this long is pinged, and has half as long to respond.
    /// </param>
    /// <exception cref="FormatException">A certificate, a key or a token is not what it should be.</exception>
    public static HttpConnection Connect(
        ServerAccess access, string userAgent, TimeProvider time, TimeSpan? keepAlive = null) =>
        HttpConnection.Over(PrepareHandlers(access, time, keepAlive)(access), access.Server, userAgent, time);

    /// <summary>Makes handlers for the servers of one cluster, which share the user's credentials.</summary>
    /// <inheritdoc cref="Connect"/>
    public static Func<ServerAccess, HttpMessageHandler> PrepareHandlers(
        ServerAccess access, TimeProvider time, TimeSpan? keepAlive = null)
    {
        IUserCredentials credentials = CredentialsOf(access, time);
        return access =>
        {
            var renewing = new RenewingHandler(
                access, credentials as PluginCredentials, time,
                tls => CreatePool(access, tls, keepAlive ?? DefaultKeepAlive));
            return new CredentialHandler(credentials, new AccessHeaders(access, new DialingHandler(renewing)));
        };
    }

    /// <summary>A plugin runs only for a user who has nothing else (client-go, plugin/pkg/client/auth/exec).</summary>
    public static IUserCredentials CredentialsOf(ServerAccess access, TimeProvider time) => access switch
    {
        { Plugin: { } plugin, HasOwnCredentials: false } => new PluginCredentials(plugin, time),
        { TokenFile.Length: > 0 } => new RotatingToken(access.TokenFile, time, fallback: access.Token),
        { Token.Length: > 0 } => new FixedCredentials(FixedCredentials.Bearer(access.Token)),
        { UserName.Length: > 0 } or { Password.Length: > 0 } => new FixedCredentials(new AuthenticationHeaderValue(
            "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{access.UserName}:{access.Password}")))),
        _ => new FixedCredentials(null),
    };

    private static SocketsHttpHandler CreatePool(ServerAccess access, TlsIdentity tls, TimeSpan keepAlive)
    {
        SocketsHttpHandler handler = new SocketsHttpHandler
        {
            SslOptions = tls.CreateOptions(),
            // Each watch takes a stream, and servers allow about a hundred on a connection.
            EnableMultipleHttp2Connections = true,
            ConnectTimeout = keepAlive,
            KeepAlivePingDelay = keepAlive,
            KeepAlivePingTimeout = keepAlive / 2,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            // The names of users and groups need not be ASCII.
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
            AllowAutoRedirect = false,
            UseCookies = false,
            MaxResponseHeadersLength = TransportDefaults.ResponseHeaderKibibytesMax,
            AutomaticDecompression = access.IsWebhook ? DecompressionMethods.GZip : default,
        }.DialWith((context, stop) => TransportDefaults.DialAsync(context.DnsEndPoint, keepAlive, stop));
        if (access.SkipsVerification)
        {
            handler.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        }
        else if (access.IsWebhook)
        {
            handler.SslOptions.RemoteCertificateValidationCallback = static (connection, certificate, _, errors) =>
                errors == SslPolicyErrors.None && TransportDefaults.NamesHost(certificate, connection)
                    ? true
                    : throw new AuthenticationException("tls: failed to verify certificate: "
                        + (errors == SslPolicyErrors.None ? "it relies on the common name, use SANs" : errors));
        }

        return handler.Through(ProxyChoice.Of(access));
    }
}
