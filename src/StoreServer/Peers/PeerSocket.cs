using System.Net;
using System.Net.Sockets;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Peers;

/// <summary>Sockets between members.</summary>
internal static class PeerSocket
{
    private const int Backlog = 128;

    /// <summary>The stream is not secure yet.</summary>
    public static async Task<Stream> ConnectAsync(
        EndpointUrl url, PeerOptions options, CancellationToken cancellationToken)
    {
        Socket socket = Create(url);
        try
        {
            if (options.LocalAddress is { } local && !url.IsUnix)
            {
                // A dual-stack socket needs IPv4 addresses mapped to IPv6.
                bool isDual = socket.AddressFamily == AddressFamily.InterNetworkV6;
                socket.Bind(new IPEndPoint(isDual ? local.MapToIPv6() : local, 0));
            }

            EndPoint target = url.IsUnix
                ? new UnixDomainSocketEndPoint(url.Host)
                : url.ToIPEndPoint() ?? (EndPoint)new DnsEndPoint(url.Host, url.Port);
            await socket.ConnectAsync(target, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <param name="hasPortAlone">Then [::] takes IPv4 too, as in etcd (Go's net.Listen).</param>
    /// <exception cref="IOException">The address cannot be listened on.</exception>
    public static Socket Listen(EndpointUrl url, bool hasPortAlone = true)
    {
        EndPoint address = url.IsUnix
            ? new UnixDomainSocketEndPoint(url.Host)
            : url.ToIPEndPoint() ?? throw new IOException($"{url}: expected an IP address to listen on");
        var socket = new Socket(
            address.AddressFamily, SocketType.Stream, url.IsUnix ? ProtocolType.Unspecified : ProtocolType.Tcp);
        try
        {
            if (hasPortAlone && address is IPEndPoint ip && ip.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(address);
            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException exception)
        {
            socket.Dispose();
            throw new IOException($"{url}: {exception.Message}", exception);
        }
    }

    // Disables Nagle's algorithm, which would delay small messages.
    private static Socket Create(EndpointUrl url) => url.IsUnix
        ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
        : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
}
