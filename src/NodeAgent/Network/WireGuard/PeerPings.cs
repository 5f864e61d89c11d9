using System.Net;
using System.Net.Sockets;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>Sends echo requests (RFC 792, RFC 4443). The devices count the replies, so nobody reads them.</summary>
internal static class PeerPings
{
    private static readonly byte[] OfIPv4 = [8, 0, 0xF7, 0xFF, 0, 0, 0, 0];

    /// <summary>The kernel fills this checksum in.</summary>
    private static readonly byte[] OfIPv6 = [128, 0, 0, 0, 0, 0, 0, 0];

    /// <param name="addresses">All of one family.</param>
    /// <exception cref="SocketException">The process may open no raw socket.</exception>
    public static void Send(IReadOnlyList<IPAddress> addresses)
    {
        if (addresses.Count == 0)
        {
            return;
        }

        AddressFamily family = addresses[0].AddressFamily;
        bool isIPv4 = family == AddressFamily.InterNetwork;
        using var socket = new Socket(family, SocketType.Raw, isIPv4 ? ProtocolType.Icmp : ProtocolType.IcmpV6);
        socket.SendTimeout = 100;
        foreach (IPAddress address in addresses)
        {
            try
            {
                socket.SendTo(isIPv4 ? OfIPv4 : OfIPv6, new IPEndPoint(address, 0));
            }
            catch (SocketException)
            {
                // A ping that cannot be sent is like one that is lost: its peer stays silent, and is reported as such.
            }
        }
    }
}
