using System.Diagnostics.CodeAnalysis;
using Keelson.Controllers.Plans;
using Keelson.Objects.AutoscalingV2;
using Scale = Keelson.Objects.AutoscalingV1.Scale;

namespace Keelson.Controllers.Autoscalers;

/// <summary>
/// One evaluation of a HorizontalPodAutoscaler (kubernetes, pkg/controller/podautoscaler/horizontal.go:
/// reconcileAutoscaler).
/// </summary>
internal sealed class AutoscalerPlan
{
    /// <summary>
    /// The delay of one extra sync after scaling. Upstream has none, so its status shows the old replica count for a
    /// whole interval. Only the bounds can make it scale.
    /// </summary>
    private static readonly TimeSpan ResyncDelay = TimeSpan.FromSeconds(4);

    private readonly HorizontalPodAutoscaler _before;
    private readonly HorizontalPodAutoscaler _after;
    private readonly AutoscalerOptions _options;
    private readonly Moment _now;
    private readonly List<PlannedEvent> _events = [];

    public AutoscalerPlan(
        HorizontalPodAutoscaler autoscaler, ScaleHistory history, AutoscalerOptions options, Moment now)
    {
        (_before, _after) = (autoscaler, autoscaler.Clone());
        (History, _options, _now) = (history, options, now);
    }

    /// <summary>After <see cref="Of"/>, what the next plan has to know.</summary>
    public ScaleHistory History { get; private set; }

    private HorizontalPodAutoscalerSpec Spec => _before.Spec;

    /// <summary>What is left of the interval that began with the last scaling; null if nothing is.</summary>
    private TimeSpan? Pause => History.Changes is [.., var last] && _now.Elapsed - last.At < _options.Interval
        ? _options.Interval - (_now.Elapsed - last.At)
        : null;

    /// <summary>
    /// A target with zero replicas is left alone; one outside the bounds is scaled regardless of metrics.
    /// </summary>
    public static bool NeedsMetrics(HorizontalPodAutoscalerSpec spec, Scale scale) =>
        scale.Spec.Replicas >= Math.Max(1, spec.MinReplicas ?? 1) && scale.Spec.Replicas <= spec.MaxReplicas;

    /// <param name="measured">Just now.</param>
    /// <param name="pods">Null if there is no scale, it has no replicas, or its selector is missing or wrong.</param>
    public Plan Of(Measurement measured, ScaledPods? pods)
    {
        if (measured.Scale is not { } scale)
        {
            Warn("FailedGetScale", measured.Error);
            Set(new(ScaleCondition.Able, false, "FailedGetScale",
                $"the HPA controller was unable to get the target's current scale: {measured.Error}"));
            return Finish([]);
        }

        int current = scale.Spec.Replicas;
        Set(ScaleCondition.GotScale);
        History = History.WithObserved(current, _now.Elapsed);
        _after.Status.CurrentReplicas = current;
        _after.Status.CurrentMetrics = null;
        if (Choose(measured, pods) is not var (desired, why))
        {
            return Finish([]);
        }

        if (desired == current)
        {
            _after.Status.DesiredReplicas = current;
            return Finish([]);
        }

        History = History.WithPlanned(current, desired, _now.Elapsed);
        return Rescale(measured.Target!, desired, why);
    }

    /// <summary>Null if the metrics give no replica count.</summary>
    private (int Replicas, string Why)? Choose(Measurement measured, ScaledPods? pods)
    {
        int current = measured.Scale!.Spec.Replicas;
        if (current == 0)
        {
            Set(ScaleCondition.Disabled);
            return (0, "");
        }

        if (!NeedsMetrics(Spec, measured.Scale))
        {
            return current > Spec.MaxReplicas
                ? (Spec.MaxReplicas, "Current number of replicas above Spec.MaxReplicas")
                : (Spec.MinReplicas ?? 1, "Current number of replicas below Spec.MinReplicas");
        }

        if (!OwnsPods(pods, measured.Scale.Status.Selector) || FindHighest(measured.Metrics, pods) is not { } highest)
        {
            return null;
        }

        int proposed = highest.Proposal.Replicas;
        var limits = new ScaleLimits(Spec, current, History, _now.Elapsed, _options);
        (int stable, ScaleCondition stabilized) = limits.Stabilize(proposed);
        (int desired, ScaleCondition limited) = limits.Limit(stable);
        Set(stabilized);
        Set(limited);
        if (Pause is not null)
        {
            // The metrics still show the load from before the scaling, which would be answered a second time.
            return (current, "");
        }

        History = History.WithProposal(proposed, _now.Elapsed, limits.Window);
        return (
            desired,
            proposed > current ? $"{highest.Name} above target" : proposed < current ? "All metrics below target" : "");
    }

    private bool OwnsPods([NotNullWhen(true)] ScaledPods? pods, string selector)
    {
        if (pods is { Overlapping.Count: 0 })
        {
            return true;
        }

        string all = string.Join(' ', (pods?.Overlapping ?? []).Append(ObjectKey.Of(_before))
            .Select(static key => key.ToString()).Order(StringComparer.Ordinal));
        (string reason, string error) = selector.Length == 0 ? ("SelectorRequired", "selector is required")
            : pods is null ? ("InvalidSelector", $"couldn't read the selector {selector}")
            : ("AmbiguousSelector", $"pods by selector {selector} are controlled by multiple HPAs: [{all}]");
        Warn(reason, error);
        Warn("FailedComputeMetricsReplicas", error);
        Set(selector.Length == 0
            ? new(ScaleCondition.Active, false, "InvalidSelector", "the HPA target's scale is missing a selector")
            : new(ScaleCondition.Active, false, reason, error));
        return false;
    }

    /// <summary>
    /// The metric that proposes the most replicas. There is no scale-down while any metric is missing.
    /// </summary>
    private MetricResult? FindHighest(IReadOnlyList<MetricReading> readings, ScaledPods pods)
    {
        double ToleranceOf(HPAScalingRules? rules) => rules?.Tolerance?.MilliValue / 1000.0 ?? _options.Tolerance;
        var calculator = new ReplicaCalculator(
            pods, (ToleranceOf(Spec.Behavior?.ScaleDown), ToleranceOf(Spec.Behavior?.ScaleUp)), _now);
        MetricResult[] all =
            [.. (Spec.Metrics ?? []).Zip(readings, (spec, reading) => MetricResult.Of(spec, reading, calculator))];
        MetricResult[] failed = Array.FindAll(all, static result => result.Proposal.Error is not null);
        MetricResult? highest = all.Except(failed).MaxBy(static result => result.Proposal.Replicas);
        _after.Status.CurrentMetrics = [.. all.Select(static result => result.Status)];
        Array.ForEach(failed, result => Warn(result.Reason, result.Proposal.Error!));
        if (failed is [var first, ..] && !(highest?.Proposal.Replicas >= pods.Scale.Spec.Replicas))
        {
            string error = first.Proposal.Error!;
            Set(new(ScaleCondition.Active, false, first.Reason,
                $"the HPA was unable to compute the replica count: {error}"));
            Warn("FailedComputeMetricsReplicas", $"invalid metrics ({failed.Length} invalid out of {all.Length}), "
                + $"first error is: failed to get {first.Subject} metric value: {error}");
            return null;
        }

        Set(new(ScaleCondition.Active, true, "ValidMetricFound",
            $"the HPA was able to successfully calculate a replica count from {highest?.Name}"));
        return highest;
    }

    private Plan Rescale(KubernetesObject target, int desired, string why)
    {
        HorizontalPodAutoscaler unscaled = _after.Clone();
        Set(new(ScaleCondition.Able, true, "SucceededRescale",
            $"the HPA controller was able to update the target scale to {desired}"));
        _after.Status.DesiredReplicas = desired;
        _after.Status.LastScaleTime = _now.Date;
        string told = $"New size: {desired}; reason: {why}";
        var write = new Write.Scale(target, desired)
        {
            Done = PlannedEvent.Normal(_before, "SuccessfulRescale", told),
            Refused = PlannedEvent.Warning(_before, "FailedRescale", $"{told}; error: {PlannedEvent.Detail}"),
        };
        return Finish([write]) with
        {
            RequeueAfter = ResyncDelay < _options.Interval ? ResyncDelay : _options.Interval,
            WhenRefused = refusal =>
            {
                new ScaleCondition(ScaleCondition.Able, false, "FailedUpdateScale",
                        $"the HPA controller was unable to update the target scale: {refusal.Message}")
                    .SetIn(unscaled.Status, _now);
                return new Plan { Writes = StatusWrites(unscaled) };
            },
        };
    }

    private Plan Finish(Write[] writes) => new()
    {
        Writes = [.. writes, .. StatusWrites(_after)],
        Events = _events,
        RequeueAfter = Pause ?? _options.Interval,
    };

    private Write[] StatusWrites(HorizontalPodAutoscaler after)
    {
        // A condition that was set twice in this plan has not changed if it ends as it began.
        foreach (HorizontalPodAutoscalerCondition condition in after.Status.Conditions ?? [])
        {
            condition.LastTransitionTime = _before.Status.Conditions
                ?.Find(old => old.Type == condition.Type && old.Status == condition.Status)?.LastTransitionTime
                ?? condition.LastTransitionTime;
        }

        return after.DeepEquals(_before) ? [] : [new Write.UpdateStatus(after)];
    }

    private void Set(ScaleCondition condition) => condition.SetIn(_after.Status, _now);

    private void Warn(string reason, string message) => _events.Add(PlannedEvent.Warning(_before, reason, message));
}
