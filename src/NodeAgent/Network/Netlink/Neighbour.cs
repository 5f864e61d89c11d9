using System.Net;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>A permanent pair of an IP address and a hardware address at a link.</summary>
/// <param name="Address">The neighbour's address, or that of the tunnel's other end.</param>
/// <param name="Mac">In hexadecimal digits.</param>
/// <param name="IsForwarding">
/// The entry is in the forwarding database, and says where frames are sent. Otherwise it says who has the address.
/// </param>
internal sealed record Neighbour(int Link, IPAddress Address, string Mac, bool IsForwarding);
