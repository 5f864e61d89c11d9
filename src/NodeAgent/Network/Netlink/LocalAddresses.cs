using System.Net;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>Addresses on <c>lo</c> at which the machine answers, and which its other traffic does not use.</summary>
internal static class LocalAddresses
{
    /// <summary>The index of <c>lo</c> in every network namespace.</summary>
    public const int Loopback = 1;

    /// <summary>It may be there already.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Add(IPAddress address)
    {
        using var socket = NetlinkSocket.ForRouting();
        new AddressTable(socket).AddPassive(LinkAddress.ForHost(Loopback, address));
    }

    /// <summary>It may be gone already.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Remove(IPAddress address)
    {
        using var socket = NetlinkSocket.ForRouting();
        new AddressTable(socket).Remove(LinkAddress.ForHost(Loopback, address));
    }
}
