using System.Net;
using System.Net.Sockets;
using Keelson.Network;
using Keelson.Network.Balancers;
using Keelson.NodeAgent.Network.Balancers;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Checks;

/// <summary>Asks the devices on this machine's links which of them have an address, as <c>arping -D</c> does.</summary>
internal static class AddressProbe
{
    private static readonly TimeSpan ListeningTime = TimeSpan.FromSeconds(1);

    /// <returns>Their hardware addresses. None for an address on no link, and without the right to ask.</returns>
    public static async Task<string[]> FindHoldersAsync(IPAddress address, TimeProvider time)
    {
        SortedSet<string> holders = new(StringComparer.Ordinal);
        using var deadline = new CancellationTokenSource(ListeningTime, time);
        try
        {
            if (FindLink(address) is not { } link)
            {
                return [];
            }

            using Socket frames = FrameSockets.Open(link.Index, address.Family);
            await frames.SendAsync(
                NeighbourFrames.Write(ClaimMessage.Query, address, Convert.FromHexString(link.Mac)), deadline.Token);
            byte[] frame = new byte[LinkResponder.FrameBytes];
            while (true)
            {
                int length = await frames.ReceiveAsync(frame, deadline.Token);
                if (NeighbourFrames.ReadClaim(frame.AsSpan(0, length)) is
                    (ClaimMessage.Heartbeat or ClaimMessage.Announce, var claimed) && claimed.Equals(address))
                {
                    holders.Add(string.Join(':', frame[6..12].Select(static each => $"{each:x2}")));
                }
            }
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            return [.. holders];
        }
    }

    private static Link? FindLink(IPAddress address)
    {
        const int EthernetDigits = 12;
        using var kernel = new KernelNetwork();
        int? index = kernel.Addresses.List()
            .Find(own => new IPNetwork(own.Address, own.PrefixLength).Contains(address))?.Link;
        return kernel.Links.List().Find(link => link.Index == index && link.Mac.Length == EthernetDigits);
    }
}
