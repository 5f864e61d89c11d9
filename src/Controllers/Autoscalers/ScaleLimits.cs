using Keelson.Controllers.Plans;
using Keelson.Objects.AutoscalingV2;

namespace Keelson.Controllers.Autoscalers;

/// <summary>
/// Applies stabilization and rate limits to the proposed replica count (kubernetes,
/// pkg/controller/podautoscaler/horizontal.go: normalizeDesiredReplicas and normalizeDesiredReplicasWithBehaviors).
/// </summary>
/// <param name="current">The target's number of pods.</param>
/// <param name="history">Without the current proposal.</param>
/// <param name="now">See <see cref="Moment.Elapsed"/>.</param>
/// <param name="options">For what the spec does not say.</param>
internal sealed class ScaleLimits(
    HorizontalPodAutoscalerSpec spec, int current, ScaleHistory history, TimeSpan now, AutoscalerOptions options)
{
    /// <summary>Without a behavior, a target may double in each interval, or grow to this many pods.</summary>
    private const int GrowthMin = 4;

    /// <summary>How far back proposals count.</summary>
    public TimeSpan Window => UpWindow > DownWindow ? UpWindow : DownWindow;

    private TimeSpan UpWindow => TimeSpan.FromSeconds(spec.Behavior?.ScaleUp?.StabilizationWindowSeconds ?? 0);

    private TimeSpan DownWindow => spec.Behavior?.ScaleDown?.StabilizationWindowSeconds is { } seconds
        ? TimeSpan.FromSeconds(seconds)
        : options.ScaleDownWindow;

    /// <summary>Follows a proposal only as far as all recent ones agree.</summary>
    public (int Replicas, ScaleCondition Why) Stabilize(int proposed)
    {
        int upper = history.ProposalsWithin(DownWindow, now, proposed).Max();
        int lower = history.ProposalsWithin(UpWindow, now, proposed).Min();
        int replicas = spec.Behavior is null ? upper : Math.Clamp(current, lower, upper);
        return (replicas, replicas == proposed ? ScaleCondition.Ready
            : spec.Behavior is not null && proposed >= current ? ScaleCondition.UpStabilized
            : ScaleCondition.DownStabilized);
    }

    /// <summary>Keeps to the autoscaler's bounds and rates.</summary>
    public (int Replicas, ScaleCondition Why) Limit(int replicas)
    {
        int min = spec.MinReplicas ?? 1;
        long upper = spec.Behavior?.ScaleUp is { } up ? LimitOf(up, sign: 1) : Math.Max(2L * current, GrowthMin);
        long lower = spec.Behavior?.ScaleDown is { } down ? LimitOf(down, sign: -1) : min;
        return replicas > Math.Min(upper, spec.MaxReplicas)
            ? upper < spec.MaxReplicas
                ? ((int)upper, ScaleCondition.UpLimit)
                : (spec.MaxReplicas, ScaleCondition.TooMany)
            : replicas < Math.Max(lower, min)
                ? lower > min ? ((int)lower, ScaleCondition.DownLimit) : (min, ScaleCondition.TooFew)
            : (replicas, ScaleCondition.WithinRange);
    }

    /// <summary>How far the policies of one direction let the number of pods go.</summary>
    private long LimitOf(HPAScalingRules rules, int sign)
    {
        long[] steps = [.. (rules.Policies ?? []).Select(policy => sign * (LimitOf(policy, sign) - current))];
        long step = rules.SelectPolicy == "Disabled" || steps.Length == 0 ? 0
            : rules.SelectPolicy == "Min" ? steps.Min()
            : steps.Max();
        return current + (sign * Math.Max(0, step));
    }

    private long LimitOf(HPAScalingPolicy policy, int sign)
    {
        long first = history.ReplicasBefore(TimeSpan.FromSeconds(policy.PeriodSeconds), now, current);
        double scaled = first * (1 + (sign * (policy.Value / 100.0)));
        return policy.Type == "Pods" ? first + (sign * (long)policy.Value)
            : (long)(sign > 0 ? Math.Ceiling(scaled) : scaled);
    }
}
