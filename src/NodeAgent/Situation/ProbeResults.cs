namespace Keelson.NodeAgent.Situation;

/// <summary>What the probes of a running container have found so far; null before they have decided.</summary>
/// <param name="ContainerId">The attempt that was probed.</param>
/// <param name="Startup">The container has started.</param>
/// <param name="Readiness">The container takes requests.</param>
internal sealed record ProbeResults(string ContainerId, bool? Startup, bool? Readiness, bool? Liveness);
