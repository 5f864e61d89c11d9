using System.Net;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>A route of the main table. With the link 0 its destination is unreachable.</summary>
internal sealed record Route(IPNetwork Destination, int Link, IPAddress? Gateway = null)
{
    /// <summary>For what the machine itself sends that way.</summary>
    public IPAddress? Source { get; init; }

    /// <summary>The gateway is directly reachable, although it is in no subnet of the link.</summary>
    public bool IsOnLink { get; init; }

    public int Metric { get; init; }

    /// <summary>Who made the route; "static" unless said otherwise.</summary>
    public byte Protocol { get; init; } = 4;
}
