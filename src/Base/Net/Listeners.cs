using System.Net;
using System.Net.Sockets;

namespace Keelson.Base.Net;

/// <summary>Opens every TCP port. As with Go's net.Listen, both 0.0.0.0 and :: take both IP families.</summary>
internal static class Listeners
{
    /// <summary>Like Go, this leaves the real limit of waiting connections to net.core.somaxconn.</summary>
    public const int Backlog = 4096;

    /// <param name="siblings">
    /// The server's other addresses. A wildcard leaves the other family to one of them that has its port.
    /// </param>
    /// <exception cref="SocketException">The address is not the machine's, is taken, or needs more rights.</exception>
    public static Socket Open(EndPoint address, params IEnumerable<IPEndPoint?> siblings)
    {
        if (address is not IPEndPoint ip || !ip.Address.IsWildcard()
            || siblings.Any(other => ip.Port != 0 && other?.Port == ip.Port && other.AddressFamily != ip.AddressFamily))
        {
            return Listen(address.Unmapped()!, takesBoth: false);
        }

        try
        {
            if (Socket.OSSupportsIPv6)
            {
                return Listen(new IPEndPoint(IPAddress.IPv6Any, ip.Port), takesBoth: true);
            }
        }
        catch (SocketException exception) when (ip.AddressFamily == AddressFamily.InterNetwork
            || exception.SocketErrorCode != SocketError.AddressAlreadyInUse)
        {
            // IPv6 is forbidden here, or another program has the port for it, such as a relay to this server.
        }

        return Listen(new IPEndPoint(IPAddress.Any, ip.Port), takesBoth: false);
    }

    /// <summary>The address as it was asked for, with the port that was chosen.</summary>
    public static EndPoint NameOf(Socket listening, EndPoint asked) => asked is IPEndPoint ip
        ? new IPEndPoint(ip.Address, ((IPEndPoint)listening.LocalEndPoint!).Port)
        : listening.LocalEndPoint!;

    private static Socket Listen(EndPoint address, bool takesBoth)
    {
        ProtocolType protocol = address is IPEndPoint ? ProtocolType.Tcp : ProtocolType.Unspecified;
        var socket = new Socket(address.AddressFamily, SocketType.Stream, protocol);
        try
        {
            if (takesBoth)
            {
                socket.DualMode = true;
            }

            socket.Bind(address);
            socket.Listen(Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
