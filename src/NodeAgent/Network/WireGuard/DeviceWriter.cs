using System.Net;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.Network.WireGuard;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>Writes the links, addresses and routes of the WireGuard devices where they differ from a plan.</summary>
internal sealed class DeviceWriter(KernelNetwork kernel, MeshDevices devices)
{
    /// <summary>Marks these routes, which go with their devices.</summary>
    public const byte Protocol = 109;

    /// <summary>Both win over the pod network's routes, which make the same ranges unreachable.</summary>
    private const int DirectMetric = 2047, RelayedMetric = 2046;

    /// <summary>Deleting a device also ends its wireguard-go.</summary>
    /// <param name="kept">Null to remove all.</param>
    public static void RemoveOthers(KernelNetwork kernel, MeshDevices? kept)
    {
        foreach (Link link in kernel.Links.List()
            .Where(link => MeshDevices.IsName(link.Name) && link.Name != kept?.Direct && link.Name != kept?.Relayed))
        {
            kernel.Links.Remove(link.Name);
        }
    }

    /// <returns>The names of the devices that are missing, because the kernel has no WireGuard.</returns>
    public List<string> AddLinks()
    {
        RemoveOthers(kernel, devices);
        return
        [
            .. ((string[])[devices.Direct, devices.Relayed])
                .Where(name => kernel.Links.Find(name) is null && !kernel.Links.TryAddWireGuard(name)),
        ];
    }

    /// <summary>
    /// The first address of each range is the source of what the node sends to pods, as with vxlan. The kernel takes
    /// the link address only where a route names it.
    /// </summary>
    public void WriteLinks(MeshPlan plan)
    {
        WriteLink(devices.Direct, plan.DirectMtu, plan, plan.Own.LinkAddress);
        WriteLink(devices.Relayed, plan.PodMtu, plan, null);
    }

    /// <summary>A relayed peer keeps its direct routes too, so no change leaves it without one.</summary>
    public void WriteRoutes(MeshPlan plan, IEnumerable<MeshNode> relayed)
    {
        int directLink = kernel.Links.Read(devices.Direct).Index;
        int relayedLink = kernel.Links.Read(devices.Relayed).Index;
        IEnumerable<Route> RoutesTo(MeshNode peer, int link, int metric) => peer.Ranges.Select(range => RouteOf(
            range,
            link,
            plan.Own.Ranges.First(own => own.BaseAddress.Family == range.BaseAddress.Family).BaseAddress,
            metric));
        Route[] wanted =
        [
            .. plan.Peers.Select(
                peer => RouteOf(PodRanges.Only(peer.LinkAddress), directLink, plan.Own.LinkAddress, DirectMetric)),
            .. plan.Peers.SelectMany(peer => RoutesTo(peer, directLink, DirectMetric)),
            .. relayed.SelectMany(peer => RoutesTo(peer, relayedLink, RelayedMetric)),
        ];
        Route[] found = [.. kernel.Routes.List().Where(static route => route.Protocol == Protocol)];
        Array.ForEach([.. found.Except(wanted)], kernel.Routes.Remove);
        Array.ForEach([.. wanted.Except(found)], kernel.Routes.Add);
    }

    private static Route RouteOf(IPNetwork range, int link, IPAddress source, int metric) =>
        new(range, link) { Source = source, Metric = metric, Protocol = Protocol };

    private void WriteLink(string name, int mtu, MeshPlan plan, IPAddress? passive)
    {
        Link link = kernel.Links.Read(name);
        if (link.Mtu != mtu)
        {
            kernel.Links.SetMtu(name, mtu);
        }

        // For a moment, a peer may send through one device while this node replies through the other.
        NetworkSysctls.Set($"ipv4/conf/{name}/rp_filter", "2");
        if (plan.Own.Ranges.Any(static range => range.BaseAddress.Family == IPFamily.IPv6))
        {
            NetworkSysctls.Set($"ipv6/conf/{name}/disable_ipv6", "0");
        }

        if (!link.IsUp)
        {
            kernel.Links.SetUp(name);
        }

        LinkAddress[] found =
            [.. kernel.Addresses.List().Where(each => each.Link == link.Index && !each.Address.IsIPv6LinkLocal)];
        LinkAddress[] active = [.. plan.Own.Ranges.Select(range => LinkAddress.ForHost(link.Index, range.BaseAddress))];
        LinkAddress[] quiet = passive is null ? [] : [LinkAddress.ForHost(link.Index, passive)];
        Array.ForEach([.. found.Except(active).Except(quiet)], kernel.Addresses.Remove);
        Array.ForEach([.. active.Except(found)], kernel.Addresses.Add);
        Array.ForEach([.. quiet.Except(found)], address => kernel.Addresses.AddPassive(address));
    }
}
