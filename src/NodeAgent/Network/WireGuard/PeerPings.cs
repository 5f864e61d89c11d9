using System.Net;
using System.Net.Sockets;
using Keelson.Network;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>Sends echo requests. The devices count the replies, so nobody reads them.</summary>
internal static class PeerPings
{
    /// <param name="addresses">All of one family.</param>
    /// <exception cref="SocketException">The process may open no raw socket.</exception>
    public static void Send(IReadOnlyList<IPAddress> addresses)
    {
        if (addresses.Count == 0)
        {
            return;
        }

        using var socket = new EchoSocket(addresses[0].Family);
        foreach (IPAddress address in addresses)
        {
            socket.Send(address);
        }
    }
}
