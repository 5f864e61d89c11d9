using System.Net;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>Reads the kernel's tunnels and routes, and writes where they differ from a plan.</summary>
/// <param name="problems">Gets what the kernel refuses; the rest is still done.</param>
internal sealed class RouteWriter(KernelNetwork kernel, List<string> problems)
{
    /// <summary>Marks our routes; iproute2 knows no other user of the number.</summary>
    public const byte Protocol = 107;

    /// <summary>Above the defaults of both families: a route that somebody has made by hand wins, and stays.</summary>
    private const int Metric = 2048;

    /// <summary>False while a new VXLAN link would take datagrams from anybody. Existing links stay.</summary>
    public bool MayAddTunnels { get; init; } = true;

    /// <summary>The machine's addresses, except those of the pod network itself, and those that lead nowhere.</summary>
    public List<MachineAddress> ReadMachine()
    {
        Dictionary<int, Link> links = kernel.Links.List()
            .Where(static link => !PodInterfaces.IsName(link.Name) && !Tunnel.Names.Contains(link.Name)
                && !MeshDevices.IsName(link.Name))
            .ToDictionary(static link => link.Index);
        return
        [
            .. kernel.Addresses.List()
            .Where(address => links.ContainsKey(address.Link) && !address.Address.IsIPv6LinkLocal)
                .Select(address => new MachineAddress(
                    links[address.Link].Name,
                    // An address on lo says nothing of the links that packets take.
                    address.Link == LocalAddresses.Loopback ? RoutePlan.EthernetMtu : links[address.Link].Mtu,
                    address.Address,
                    address.PrefixLength)),
        ];
    }

    /// <exception cref="IOException">The tables cannot be read, or the right to change them is missing.</exception>
    public void Write(IReadOnlyList<Tunnel> tunnels, IReadOnlyList<PlannedRoute> routes, RouteSettings settings)
    {
        foreach (string name in Tunnel.Names)
        {
            Try(() => WriteTunnel(name, tunnels.FirstOrDefault(tunnel => tunnel.Name == name), settings));
        }

        Reconcile(
            kernel.Routes.List().Where(static route => route.Protocol == Protocol),
            RoutesOf(routes),
            kernel.Routes.Remove,
            kernel.Routes.Add);
    }

    /// <summary>Makes ranges unreachable, and leaves all other routes as they are.</summary>
    /// <exception cref="IOException">The tables cannot be read, or the right to change them is missing.</exception>
    public void Reject(IReadOnlyList<IPNetwork> ranges)
    {
        if (ranges.Count > 0)
        {
            Reconcile(
                kernel.Routes.List().Where(route => route.Protocol == Protocol && ranges.Contains(route.Destination)),
                RoutesOf(ranges.Select(static range => new PlannedRoute(range))),
                kernel.Routes.Remove,
                kernel.Routes.Add);
        }
    }

    /// <summary>Writes what changed for one node, without reading the routes to the others.</summary>
    /// <exception cref="IOException">A link is gone, or the right to change the tables is missing.</exception>
    public void Replace(NodeRoutes before, NodeRoutes after)
    {
        IEnumerable<Neighbour> Neighbours(NodeRoutes part) =>
            part.Peers.SelectMany(peer => NeighboursOf(kernel.Links.Read(Tunnel.NameOf(peer.Node.Family)).Index, peer));

        Reconcile(Neighbours(before), Neighbours(after), kernel.Neighbours.Remove, kernel.Neighbours.Add);
        Reconcile(RoutesOf(before.Routes), RoutesOf(after.Routes), kernel.Routes.Remove, kernel.Routes.Add);
    }

    private static Neighbour[] NeighboursOf(int link, TunnelPeer peer) =>
        [new(link, peer.Gateway, peer.Mac, IsForwarding: false), new(link, peer.Node, peer.Mac, IsForwarding: true)];

    private static bool Fits(Link link, Tunnel tunnel, VxlanSettings vxlan) =>
        link.Mac == tunnel.Mac && link.Mtu == tunnel.Mtu
        && link.Vxlan == (vxlan.Local.Equals(IPAddress.IPv6Any) ? vxlan with { Local = IPAddress.Any } : vxlan);

    /// <summary>Leaves out the routes whose link is missing.</summary>
    private IEnumerable<Route> RoutesOf(IEnumerable<PlannedRoute> routes) =>
        from planned in routes
        group planned by planned.Link into ofLink
        let link = ofLink.Key is null ? 0 : kernel.Links.Find(ofLink.Key)?.Index
        where link is not null
        from route in ofLink
        select new Route(route.Destination, link.Value, route.Gateway)
        {
            IsOnLink = Tunnel.Names.Contains(route.Link),
            Metric = Metric,
            Protocol = Protocol,
        };

    private void WriteTunnel(string name, Tunnel? tunnel, RouteSettings settings)
    {
        Link? link = kernel.Links.Find(name);
        var vxlan = new VxlanSettings(settings.Vni, settings.Port, tunnel?.Local ?? IPAddress.Any);
        if (link is not null && (tunnel is null || !Fits(link, tunnel, vxlan)))
        {
            kernel.Links.Remove(name);
            link = null;
        }

        if (tunnel is null || (link is null && !MayAddTunnels))
        {
            return;
        }

        if (link is null)
        {
            kernel.Links.AddVxlan(name, tunnel.Mac, tunnel.Mtu, vxlan);
            link = kernel.Links.Read(name);
        }

        if (!link.IsUp)
        {
            kernel.Links.SetUp(name);
        }

        WriteEnds(link.Index, tunnel);
    }

    private void WriteEnds(int link, Tunnel tunnel)
    {
        Reconcile(
            kernel.Addresses.List().Where(address => address.Link == link && !address.Address.IsIPv6LinkLocal),
            tunnel.Addresses.Select(address => LinkAddress.ForHost(link, address)),
            kernel.Addresses.Remove,
            kernel.Addresses.Add);
        Reconcile(
            kernel.Neighbours.List().Where(neighbour => neighbour.Link == link),
            tunnel.Peers.SelectMany(peer => NeighboursOf(link, peer)),
            kernel.Neighbours.Remove,
            kernel.Neighbours.Add);
    }

    private void Reconcile<T>(IEnumerable<T> found, IEnumerable<T> wanted, Action<T> remove, Action<T> add)
    {
        T[] before = [.. found];
        T[] after = [.. wanted];
        foreach (T stale in before.Except(after))
        {
            Try(() => remove(stale));
        }

        foreach (T missing in after.Except(before))
        {
            Try(() => add(missing));
        }
    }

    private void Try(Action change)
    {
        try
        {
            change();
        }
        catch (NetlinkException exception) when (!exception.IsForbidden)
        {
            problems.Add(exception.Message);
        }
    }
}
