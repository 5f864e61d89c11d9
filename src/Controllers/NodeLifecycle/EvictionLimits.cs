namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// Rate limits for evicting pods from nodes that are not ready, with upstream's names and defaults (kubernetes,
/// pkg/controller/nodelifecycle/config).
/// </summary>
public sealed record EvictionLimits
{
    /// <summary>Nodes per second, in each zone.</summary>
    public double NodeEvictionRate { get; init; } = 0.1;

    /// <summary>The rate in a large unhealthy zone. In a small unhealthy zone it is 0.</summary>
    public double SecondaryNodeEvictionRate { get; init; } = 0.01;

    /// <summary>The fraction of unready nodes at which a zone is unhealthy; it takes at least three.</summary>
    public double UnhealthyZoneThreshold { get; init; } = 0.55;

    /// <summary>A zone with more nodes is large.</summary>
    public int LargeClusterSizeThreshold { get; init; } = 50;
}
