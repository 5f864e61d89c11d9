using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base.Net;

namespace Keelson.Client.Connections;

/// <summary>What Go's HTTP client does by default, and .NET's does not.</summary>
internal static class TransportDefaults
{
    /// <summary>.NET takes 64 KiB of response headers, which a few hundred warnings exceed.</summary>
    public static int ResponseHeaderKibibytesMax => 10 << 10;

    /// <summary>Whether a certificate has the host as an alternative name. The common name does not count.</summary>
    public static bool NamesHost(X509Certificate? certificate, object connection) =>
        certificate is X509Certificate2 presented && connection is SslStream { TargetHostName: var host }
        && Uri.CheckHostName(host) != UriHostNameType.Unknown
        && presented.MatchesHostname(host, allowWildcards: true, allowCommonName: false);

    /// <summary>HTTP/1.1 has no pings, so TCP keepalive detects a dead server.</summary>
    public static async ValueTask<Stream> DialAsync(
        DnsEndPoint server, TimeSpan keepAlive, CancellationToken cancellation)
    {
        const int Probes = 3;
        Socket socket = await TcpDialer.ConnectAsync(server, cancellation);
        try
        {
            int seconds = (int)keepAlive.TotalSeconds;
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, Math.Max(1, seconds));
            socket.SetSocketOption(
                SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, Math.Max(1, seconds / 2 / Probes));
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
