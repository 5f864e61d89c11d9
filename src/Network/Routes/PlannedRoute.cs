namespace Keelson.Network.Routes;

/// <summary>A route to a node's pods. Without a link, packets are rejected.</summary>
internal sealed record PlannedRoute(IPNetwork Destination, string? Link = null, IPAddress? Gateway = null);
