using Keelson.Controllers.Plans;
using Keelson.Objects.AutoscalingV2;

namespace Keelson.Controllers.Autoscalers;

/// <summary>
/// Applies stabilization and rate limits to the recommended replica count (kubernetes,
/// pkg/controller/podautoscaler/horizontal.go: normalizeDesiredReplicas and normalizeDesiredReplicasWithBehaviors).
/// </summary>
/// <param name="spec">Of the autoscaler.</param>
/// <param name="current">The target's number of pods.</param>
/// <param name="history">Without the present wish.</param>
/// <param name="now">See <see cref="Moment.Elapsed"/>.</param>
/// <param name="options">For what the spec does not say.</param>
internal sealed class ScaleLimits(
    HorizontalPodAutoscalerSpec spec, int current, ScaleHistory history, TimeSpan now, AutoscalerOptions options)
{
    /// <summary>Without a behavior, a target may double in each interval, or grow to this many pods.</summary>
    private const int GrowthMin = 4;

    /// <summary>How far back recommendations count.</summary>
    public TimeSpan Window => UpWindow > DownWindow ? UpWindow : DownWindow;

    private TimeSpan UpWindow => TimeSpan.FromSeconds(spec.Behavior?.ScaleUp?.StabilizationWindowSeconds ?? 0);

    private TimeSpan DownWindow => spec.Behavior?.ScaleDown?.StabilizationWindowSeconds is { } seconds
        ? TimeSpan.FromSeconds(seconds)
        : options.ScaleDownWindow;

    /// <summary>Follows a recommendation only as far as all recent ones agree.</summary>
    public (int Replicas, ScaleFinding Why) Stabilize(int wish)
    {
        int most = history.WishesWithin(DownWindow, now, wish).Max();
        int least = history.WishesWithin(UpWindow, now, wish).Min();
        int replicas = spec.Behavior is null ? most : Math.Clamp(current, least, most);
        return (replicas, replicas == wish ? ScaleFinding.Ready
            : spec.Behavior is not null && wish >= current ? ScaleFinding.UpStabilized
            : ScaleFinding.DownStabilized);
    }

    /// <summary>Keeps to the autoscaler's bounds and rates.</summary>
    public (int Replicas, ScaleFinding Why) Limit(int replicas)
    {
        int min = spec.MinReplicas ?? 1;
        long doubled = 2 * history.ReplicasBefore(options.Interval, now, current);
        long most =
            spec.Behavior?.ScaleUp is { } up ? Reach(up, sign: 1) : Math.Max(current, Math.Max(doubled, GrowthMin));
        long least = spec.Behavior?.ScaleDown is { } down ? Reach(down, sign: -1) : min;
        return replicas > Math.Min(most, spec.MaxReplicas)
            ? most < spec.MaxReplicas ? ((int)most, ScaleFinding.UpLimit) : (spec.MaxReplicas, ScaleFinding.TooMany)
            : replicas < Math.Max(least, min)
                ? least > min ? ((int)least, ScaleFinding.DownLimit) : (min, ScaleFinding.TooFew)
            : (replicas, ScaleFinding.WithinRange);
    }

    /// <summary>How far the policies of one direction let the number of pods go.</summary>
    private long Reach(HPAScalingRules rules, int sign)
    {
        long[] steps = [.. (rules.Policies ?? []).Select(policy => sign * (Reach(policy, sign) - current))];
        long step = rules.SelectPolicy == "Disabled" || steps.Length == 0 ? 0
            : rules.SelectPolicy == "Min" ? steps.Min()
            : steps.Max();
        return current + (sign * Math.Max(0, step));
    }

    private long Reach(HPAScalingPolicy policy, int sign)
    {
        long first = history.ReplicasBefore(TimeSpan.FromSeconds(policy.PeriodSeconds), now, current);
        double scaled = first * (1 + (sign * (policy.Value / 100.0)));
        return policy.Type == "Pods" ? first + (sign * (long)policy.Value)
            : (long)(sign > 0 ? Math.Ceiling(scaled) : scaled);
    }
}
