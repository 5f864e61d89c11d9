using System.Net;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>Datagrams that the kernel treats as one connection.</summary>
/// <param name="Destination">Where the client sends them.</param>
/// <param name="Replier">Where they arrive, after their address was translated.</param>
internal readonly record struct UdpFlow(IPEndPoint Destination, IPEndPoint Replier);
