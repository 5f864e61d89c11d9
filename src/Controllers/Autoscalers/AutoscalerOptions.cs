namespace Keelson.Controllers.Autoscalers;

/// <summary>How autoscalers work. The defaults are kube-controller-manager's.</summary>
public sealed record AutoscalerOptions
{
    /// <summary>How often each one reads its metrics.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// For how long the load must have been lower before pods go, unless an autoscaler says so itself.
    /// </summary>
    public TimeSpan ScaleDownWindow { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>By which part of its target a metric may differ before anything happens.</summary>
    public double Tolerance { get; init; } = 0.1;
}
