using System.Net.Sockets;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Enables TCP keep-alive. A client that lost its power or network closes no connection, which would otherwise stay
/// open forever.
/// </summary>
internal static class KeepAlive
{
    /// <summary>The interval that etcd's listeners use (etcd 3.5, transport/keepalive_listener.go).</summary>
    private const int IntervalSeconds = 30;

    /// <summary>Go's number of unanswered probes: a client is gone after five minutes.</summary>
    private const int Probes = 9;

    public static void Enable(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, IntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException) when (OperatingSystem.IsWindows())
        {
            // Not every Winsock has these options: that of Wine 8 refuses them. The system's intervals then apply.
        }
    }
}
