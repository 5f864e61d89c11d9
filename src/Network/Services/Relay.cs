namespace Keelson.Network.Services;

/// <summary>TCP that the node's program carries itself: the kernel routes nothing from or to loopback.</summary>
/// <param name="Listen">An address of the node.</param>
/// <param name="Target">Where the connections go.</param>
internal sealed record Relay(IPEndPoint Listen, IPEndPoint Target);
