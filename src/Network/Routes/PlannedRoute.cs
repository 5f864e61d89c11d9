namespace Keelson.Network.Routes;

/// <summary>The way to a node's pods. Without a link, packets are refused.</summary>
internal sealed record PlannedRoute(IPNetwork Destination, string? Link = null, IPAddress? Gateway = null);
