using System.Net;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>An address of a network interface.</summary>
internal sealed record LinkAddress(int Link, IPAddress Address, int PrefixLength)
{
    /// <summary>A host address, without a subnet.</summary>
    public static LinkAddress ForHost(int link, IPAddress address) =>
        new(link, address, address.GetAddressBytes().Length * 8);
}
