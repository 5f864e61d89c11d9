using System.Net;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>Routes of this machine to pods on others, for a machine that is no node or is their router.</summary>
public static class MachineRoutes
{
    /// <summary>Marks these routes, and so tells them from the routes of a node's own network.</summary>
    private const byte Protocol = 108;

    /// <summary>Where this machine is a node too, that node's routes win.</summary>
    private const int Metric = 4096;

    /// <summary>
    /// Replaces the marked routes with the given routes. A route through this machine itself is not needed, and left
    /// out.
    /// </summary>
    /// <returns>By destination, why a route could not be made.</returns>
    /// <exception cref="IOException">The tables cannot be read, or the right to change them is missing.</exception>
    public static Dictionary<IPNetwork, string> Set(IEnumerable<(IPNetwork Destination, IPAddress Gateway)> routes)
    {
        using var kernel = new KernelNetwork();
        List<LinkAddress> own = kernel.Addresses.List();
        Dictionary<IPNetwork, string> errors = [];
        HashSet<Route> wanted = [];
        foreach ((IPNetwork destination, IPAddress gateway) in
            routes.Where(route => !own.Exists(address => address.Address.Equals(route.Gateway))))
        {
            if (own.Find(address => new IPNetwork(address.Address, address.PrefixLength).Contains(gateway)) is { } near)
            {
                wanted.Add(new Route(destination, near.Link, gateway) { Metric = Metric, Protocol = Protocol });
            }
            else
            {
                errors[destination] = $"{gateway} is in none of this machine's networks";
            }
        }

        Route[] found = [.. kernel.Routes.List().Where(static route => route.Protocol == Protocol)];
        Array.ForEach([.. found.Except(wanted)], kernel.Routes.Remove);
        foreach (Route missing in wanted.Except(found))
        {
            try
            {
                kernel.Routes.Add(missing);
            }
            catch (NetlinkException exception) when (!exception.IsForbidden)
            {
                errors[missing.Destination] = exception.Message;
            }
        }

        return errors;
    }
}
