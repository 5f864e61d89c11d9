using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Peers;

/// <summary>Sockets between members. They use no proxy, whose address no member's certificate names.</summary>
internal static class PeerSocket
{
    /// <summary>The stream is not secure yet.</summary>
    public static async Task<Stream> ConnectAsync(
        EndpointUrl url, PeerOptions options, CancellationToken cancellationToken)
    {
        if (url.IsUnix)
        {
            return await UnixDialer.ConnectAsync(url.Host, cancellationToken);
        }

        IPAddress[] addresses = await HostAddresses.ResolveAsync(url.Host, cancellationToken);
        Socket socket = await TcpDialer.ConnectAsync(addresses, url.Port, options.LocalAddress, cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <param name="siblings">The member's other URLs.</param>
    /// <exception cref="IOException">The address cannot be listened on.</exception>
    public static Socket Listen(EndpointUrl url, params IEnumerable<EndpointUrl> siblings)
    {
        EndPoint address = url.IsUnix
            ? new UnixDomainSocketEndPoint(url.Host)
            : url.ToIPEndPoint() ?? throw new IOException($"{url}: expected an IP address to listen on");
        try
        {
            if (url.IsUnix)
            {
                UnixSocket.RemoveStale(url.Host, address);
            }

            return Listeners.Open(address, siblings.Select(static each => each.ToIPEndPoint()));
        }
        catch (SocketException exception)
        {
            throw new IOException($"{url}: {exception.Message}", exception);
        }
    }
}
