namespace Keelson.Network.Routes;

/// <summary>The other end of a tunnel, for one range of pods.</summary>
/// <param name="Gateway">The first address of the range, through which its route leads.</param>
/// <param name="Mac">The hardware address of that gateway.</param>
/// <param name="Node">Where frames for that hardware address are sent.</param>
internal sealed record TunnelPeer(IPAddress Gateway, string Mac, IPAddress Node);
