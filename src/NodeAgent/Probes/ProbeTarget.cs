namespace Keelson.NodeAgent.Probes;

/// <summary>What a probe is for.</summary>
/// <param name="Container">The container's spec, with its named ports.</param>
/// <param name="ContainerId">The running attempt, for the runtime.</param>
public sealed record ProbeTarget(Container Container, string ContainerId, string Address);
