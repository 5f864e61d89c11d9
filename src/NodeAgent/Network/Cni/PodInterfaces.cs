using System.Net;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>
/// The veth pair between a pod and its node. The pod's addresses have no subnet: the node routes everything that it
/// sends, even to pods on the same node.
/// </summary>
internal static class PodInterfaces
{
    private const string Prefix = PodAddresses.LinkPrefix;
    private const int NameLength = 15;

    public static string NameOf(string containerId, string podLink) => Prefix
        + Hash64.Compute(Encoding.UTF8.GetBytes($"{containerId}/{podLink}"))
            .ToString("x16", CultureInfo.InvariantCulture)[..(NameLength - Prefix.Length)];

    public static bool IsName(string name) => name.Length == NameLength
        && name.StartsWith(Prefix, StringComparison.Ordinal) && name[Prefix.Length..].All(char.IsAsciiHexDigitLower);

    public static Link SetUpNodeEnd(KernelNetwork node, string name, IReadOnlyList<PodAddress> addresses)
    {
        // A pod may neither spoof its source address nor advertise itself to the node as a router.
        NetworkSysctls.Set($"ipv4/conf/{name}/rp_filter", "1");
        NetworkSysctls.Set($"ipv6/conf/{name}/accept_ra", "0");
        Link link = SetUp(node, name, addresses);
        foreach ((IPAddress address, IPAddress gateway) in addresses)
        {
            NetworkSysctls.TurnOnForwarding(address.Family);
            node.Addresses.Add(LinkAddress.ForHost(link.Index, gateway));
            node.Routes.Add(new Route(PodRanges.Only(address), link.Index) { Source = gateway });
            if (address.Family == IPFamily.IPv6)
            {
                // Neighbour solicitations need a link-local source; the kernel's own is ready only seconds later.
                node.Addresses.Add(new LinkAddress(link.Index, IPAddress.Parse("fe80::1"), 64));
            }
        }

        return link;
    }

    public static Link SetUpPodEnd(KernelNetwork pod, string name, IReadOnlyList<PodAddress> addresses)
    {
        Link link = SetUp(pod, name, addresses);
        foreach ((IPAddress address, IPAddress gateway) in addresses)
        {
            pod.Addresses.Add(LinkAddress.ForHost(link.Index, address));
            pod.Routes.Add(new Route(PodRanges.Only(gateway), link.Index));
            pod.Routes.Add(new Route(address.Family.AnyNetwork, link.Index, gateway));
        }

        return link;
    }

    /// <exception cref="CniException">The link is not up with these addresses and routes.</exception>
    public static void Check(
        KernelNetwork kernel, string name, IEnumerable<IPAddress> addresses, IEnumerable<IPNetwork> routes)
    {
        if (kernel.Links.Find(name) is not { IsUp: true } link)
        {
            throw new CniException(CniErrorCode.NotAsExpected, $"the link {name} is missing or down");
        }

        string[] missing =
        [
            .. addresses
                .Except(kernel.Addresses.List().Where(address => address.Link == link.Index)
                .Select(static address => address.Address))
                .Select(static address => $"the address {address}"),
            .. routes
                .Except(kernel.Routes.List().Where(route => route.Link == link.Index)
                .Select(static route => route.Destination))
                .Select(static network => $"the route to {network}"),
        ];
        if (missing.Length > 0)
        {
            throw new CniException(CniErrorCode.NotAsExpected, $"the link {name} lacks {string.Join(", ", missing)}");
        }
    }

    /// <summary>Removes the stale ones of the pods' links, and frees their addresses.</summary>
    public static void RemoveAll(KernelNetwork node, string dataDirectory, Func<string, bool> isStale)
    {
        using var leases = new AddressLeases(dataDirectory);
        foreach (string link in leases.Links.Where(isStale))
        {
            node.Links.Remove(link);
            leases.Remove(link);
        }
    }

    /// <summary>
    /// For links that remain while another plugin takes over. Calico takes the newest link with an IPv4 address for the
    /// machine's own (its documentation, "Configure IP autodetection"), and would send all pod traffic there.
    /// </summary>
    public static void RemoveGateways(KernelNetwork node, string dataDirectory)
    {
        HashSet<int> links = [.. ListLeased(node, dataDirectory).Select(static leased => leased.Link.Index)];
        node.Addresses.List().FindAll(each => links.Contains(each.Link) && each.Address.Family == IPFamily.IPv4)
            .ForEach(node.Addresses.Remove);
    }

    /// <summary>Undoes <see cref="RemoveGateways"/>.</summary>
    public static void RestoreGateways(KernelNetwork node, string dataDirectory, IReadOnlyList<IPNetwork> ranges)
    {
        HashSet<int> intact =
        [
            .. from each in node.Addresses.List() where each.Address.Family == IPFamily.IPv4 select each.Link,
        ];
        var missing =
            from leased in ListLeased(node, dataDirectory)
            where !intact.Contains(leased.Link.Index)
            from range in ranges
            where range.Contains(leased.Address)
            select (leased.Link.Name, Address: new PodAddress(leased.Address, PodRanges.GatewayOf(range)));
        foreach ((string name, PodAddress address) in missing)
        {
            SetUpNodeEnd(node, name, [address]);
        }
    }

    /// <summary>The links that the plugin has finished, each with its pod's IPv4 address.</summary>
    private static (Link Link, IPAddress Address)[] ListLeased(KernelNetwork node, string dataDirectory)
    {
        if (!Directory.Exists(dataDirectory))
        {
            return [];
        }

        using var leases = new AddressLeases(dataDirectory);
        return
        [
            .. from link in node.Links.List()
               where link.IsUp && IsName(link.Name)
               from address in leases.Find(link.Name) ?? []
               where address.Family == IPFamily.IPv4
               select (link, address),
        ];
    }

    private static Link SetUp(KernelNetwork kernel, string name, IReadOnlyList<PodAddress> addresses)
    {
        if (addresses.Any(static address => address.Address.Family == IPFamily.IPv6))
        {
            NetworkSysctls.Set($"ipv6/conf/{name}/disable_ipv6", "0");
        }

        kernel.Links.SetUp(name);
        return kernel.Links.Read(name);
    }
}
