namespace Keelson.Controllers.Autoscalers;

/// <summary>How autoscalers work. The defaults are kube-controller-manager's.</summary>
public sealed record AutoscalerOptions
{
    /// <summary>How often each one reads its metrics.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The scale-down stabilization window, unless an autoscaler sets its own.</summary>
    public TimeSpan ScaleDownWindow { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The fraction by which a metric may differ from its target before any scaling, by default.</summary>
    public double Tolerance { get; init; } = 0.1;
}
