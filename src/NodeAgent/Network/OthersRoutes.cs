using System.Net;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.NodeAgent.Network;

/// <summary>The routes of the main table that are no part of the pod network, each with the name of its link.</summary>
internal static class OthersRoutes
{
    public static IEnumerable<(Route Route, string Link)> Of(IEnumerable<Route> routes, IEnumerable<Link> links) =>
        from route in routes
        join link in links on route.Link equals link.Index
        where route.Protocol is not (RouteWriter.Protocol or DeviceWriter.Protocol) && !PodInterfaces.IsName(link.Name)
        select (route, link.Name);

    /// <summary>Those that the kernel prefers for one of the addresses, except default routes.</summary>
    public static IEnumerable<(Route Route, string Link)> Taking(
        IEnumerable<IPAddress> addresses, IReadOnlyList<Route> routes, IEnumerable<Link> links) => Of(
        addresses
            .Select(address => routes.Where(route => route.Destination.Contains(address))
                .MaxBy(static route => (route.Destination.PrefixLength, -(long)(uint)route.Metric)))
            .OfType<Route>().Where(static route => route.Destination.PrefixLength > 0).Distinct(),
        links);
}
