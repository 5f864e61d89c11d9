using System.Net;
using System.Runtime.InteropServices;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The main routing table (rtnetlink(7)).</summary>
internal sealed class RouteTable(NetlinkSocket socket)
{
    private const ushort New = 24;
    private const ushort Delete = 25;
    private const ushort Get = 26;
    private const ushort Destination = 1;
    private const ushort OutLink = 4;
    private const ushort Gateway = 5;
    private const ushort Metric = 6;
    private const ushort Source = 7;
    private const ushort Metrics = 8;
    private const ushort MetricsLock = 1;
    private const ushort MetricsMtu = 2;
    private const byte Main = 254;
    private const byte Unicast = 1;
    private const byte Unreachable = 7;
    private const int OnLink = 4;
    private const int HeaderBytes = 12;

    public List<Route> List() => socket.List(new NetlinkRequest(Get, 0, new byte[HeaderBytes]), "list routes", Parse);

    /// <summary>The table that has the kernel's route to an address; null for this one, and without a route.</summary>
    public int? FindOtherTable(IPAddress address)
    {
        const int nameTheTable = 0x1000, local = 255;
        const ushort tableAttribute = 15;
        byte[] header =
        [
            NetlinkRequest.FamilyOf(address), (byte)(address.GetAddressBytes().Length * 8), 0, 0, 0, 0, 0, 0,
            .. BitConverter.GetBytes(nameTheTable),
        ];
        int table = Main;
        try
        {
            socket.Request(
                new NetlinkRequest(Get, 0, header).Add(Destination, address),
                $"look up the route to {address}",
                message => table = new NetlinkAttributes(message[HeaderBytes..]).Number(tableAttribute));
        }
        catch (NetlinkException)
        {
            // The kernel reports an unreachable address as an error, and names no table then.
        }

        return table is Main or local ? null : table;
    }

    /// <summary>Fails if there is a route with the same destination and metric.</summary>
    public void Add(Route route) =>
        socket.Request(Addition(route, NetlinkRequest.Create), $"add a route to {route.Destination}");

    /// <summary>An MTU is no part of a <see cref="Route"/>, so that those who compare routes leave it alone.</summary>
    public IEnumerable<(Route Route, int? Mtu)> ListWithMtus() => socket.List(
            new NetlinkRequest(Get, 0, new byte[HeaderBytes]),
            "list routes",
            static message => Parse(message) is not { } route ? null : Tuple.Create(
                route, new NetlinkAttributes(message[HeaderBytes..]).Inside(Metrics).Number(MetricsMtu)))
        .Select(static each => (each.Item1, each.Item2 > 0 ? each.Item2 : (int?)null));

    /// <summary>Changes a route in one step, unless it is gone.</summary>
    /// <param name="mtu">Null for that of its link.</param>
    public void SetMtu(Route route, int? mtu)
    {
        const ushort replace = 0x100;
        NetlinkRequest request = Addition(route, replace);
        if (mtu is { } bytes)
        {
            // Without the lock, older kernels ignore the MTU for IPv6 packets that they forward.
            request.Nest(Metrics, metrics => metrics.Add(MetricsLock, 1 << MetricsMtu).Add(MetricsMtu, bytes));
        }

        _ = socket.TryRequest(request, $"set the MTU of the route to {route.Destination}");
    }

    /// <summary>The route may be gone already.</summary>
    public void Remove(Route route)
    {
        const byte anyScope = 255;
        _ = socket.TryRequest(Request(Delete, 0, route, anyScope), $"remove the route to {route.Destination}");
    }

    private static NetlinkRequest Addition(Route route, ushort flags)
    {
        const byte universe = 0, link = 253;
        byte scope = route is { Link: > 0, Gateway: null } ? link : universe;
        return Request(New, flags, route, scope).Add(Source, route.Source);
    }

    private static NetlinkRequest Request(ushort type, ushort flags, Route route, byte scope)
    {
        byte[] header =
        [
            NetlinkRequest.FamilyOf(route.Destination.BaseAddress), (byte)route.Destination.PrefixLength, 0, 0,
            Main, route.Protocol, scope, route.Link == 0 ? Unreachable : Unicast,
            .. BitConverter.GetBytes(route.IsOnLink ? OnLink : 0),
        ];
        NetlinkRequest request = new NetlinkRequest(type, flags, header)
            .Add(Destination, route.Destination.BaseAddress).Add(Gateway, route.Gateway).Add(Metric, route.Metric);
        return route.Link == 0 ? request : request.Add(OutLink, route.Link);
    }

    private static Route? Parse(ReadOnlySpan<byte> message)
    {
        const int cached = 0x200;
        int flags = MemoryMarshal.Read<int>(message[8..]);
        if (message is not [NetlinkRequest.IPv4 or NetlinkRequest.IPv6, _, _, _, Main, _, _, Unicast or Unreachable, ..]
            || (flags & cached) != 0)
        {
            return null;
        }

        var attributes = new NetlinkAttributes(message[HeaderBytes..]);
        IPAddress any = message[0] == NetlinkRequest.IPv4 ? IPAddress.Any : IPAddress.IPv6Any;
        return new Route(
            new IPNetwork(attributes.Address(Destination) ?? any, message[1]),
            message[7] == Unreachable ? 0 : attributes.Number(OutLink),
            attributes.Address(Gateway))
        {
            Source = attributes.Address(Source),
            IsOnLink = (flags & OnLink) != 0,
            Metric = attributes.Number(Metric),
            Protocol = message[5],
        };
    }
}
