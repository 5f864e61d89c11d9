using System.Net;
using System.Net.NetworkInformation;
using Keelson.Network;
using Keelson.Network.Services;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// Deletes the conntrack entries of UDP flows whose backend is gone, or that began before there was one.
/// </summary>
internal static class StaleFlows
{
    /// <param name="changed">Destinations with the backends that they have now.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Delete(IPFamily family, Dictionary<Destination, HashSet<IPEndPoint>> changed)
    {
        if (changed.Count == 0)
        {
            return;
        }

        HashSet<IPAddress> own =
        [
            .. NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(static nic => nic.GetIPProperties().UnicastAddresses)
                .Select(static address => address.Address)
                .Where(address => address.Family == family && !IPAddress.IsLoopback(address)),
        ];
        Conntrack.DeleteUdp(flow =>
        {
            var exact = new Destination(flow.Destination.Address, "udp", flow.Destination.Port);
            HashSet<IPEndPoint>? backends = changed.GetValueOrDefault(exact)
                ?? (!own.Contains(exact.Address!) ? null
                    : changed.GetValueOrDefault(exact with { IsLocalOnly = true })
                        ?? changed.GetValueOrDefault(exact with { Address = null }));
            return backends?.Contains(flow.Replier) == false;
        });
    }
}
