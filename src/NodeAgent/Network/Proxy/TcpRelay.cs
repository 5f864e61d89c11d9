using System.Net.Sockets;
using Keelson.Base.Net;
using Keelson.Network.Services;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Relays the connections that arrive at one address to another.</summary>
internal static class TcpRelay
{
    private const int ConnectionsMax = 2048;
    private const int KeepAliveSeconds = 60;

    /// <exception cref="SocketException">The address is in use.</exception>
    public static IAsyncDisposable Start(Relay relay, TimeProvider time) =>
        new TcpForwarder(relay.Listen, ConnectionsMax, (client, stop) => ConnectAsync(client, relay, stop), time);

    private static async Task<Socket?> ConnectAsync(Socket client, Relay relay, CancellationToken stop)
    {
        Socket? server = null;
        try
        {
            server = await TcpDialer.ConnectAsync(relay.Target, stop);
            foreach (Socket socket in (Socket[])[client, server])
            {
                // A removed pod does not close its connections.
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            }

            return server;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            server?.Dispose();
            return null;
        }
    }
}
