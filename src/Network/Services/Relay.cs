namespace Keelson.Network.Services;

/// <summary>A TCP port that the agent relays in user space: the kernel routes nothing from or to loopback.</summary>
/// <param name="Listen">An address of the node.</param>
/// <param name="Target">Where the connections go.</param>
internal sealed record Relay(IPEndPoint Listen, IPEndPoint Target);
