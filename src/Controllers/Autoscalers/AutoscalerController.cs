using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Autoscalers;

/// <summary>Evaluates each autoscaler's metrics at intervals, and at once when its spec changes.</summary>
internal sealed class AutoscalerController(Watches watches, AutoscalerOptions options, TimeProvider time) : IController
{
    private readonly ILister<HorizontalPodAutoscaler> _autoscalers = watches.Follow<HorizontalPodAutoscaler>();
    private readonly ILister<Pod> _pods = watches.Read<Pod>().Lister;
    private readonly ConcurrentDictionary<ObjectKey, Look> _looks = new();

    public async ValueTask MeasureAsync(ObjectKey key, ApiClient client, CancellationToken cancellation)
    {
        if (_autoscalers.Find(key.Namespace, key.Name) is not { } autoscaler)
        {
            _looks.TryRemove(key, out _);
            return;
        }

        Look? last = _looks.GetValueOrDefault(key);
        last = last?.Autoscaler.Metadata.Uid == autoscaler.Metadata.Uid ? last : null;
        // Its own status writes requeue it too, so a constantly changing metric would cause a busy loop.
        if (last is not null && last.Autoscaler.Spec.DeepEquals(autoscaler.Spec) && Wait(last) > TimeSpan.Zero)
        {
            return;
        }

        Measurement measured = await new MetricsReader(client, watches.Kinds.All, key.Namespace, time)
            .ReadAsync(autoscaler.Spec, cancellation);
        _looks[key] = new Look(autoscaler, time.GetTimestamp(), SelectorOf(measured), measured)
        {
            History = last?.History ?? ScaleHistory.Empty,
        };
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        if (!_looks.TryGetValue(key, out Look? look) || look.Measured is not { } measured)
        {
            return look is null ? Plan.Nothing : new Plan { Again = Wait(look) };
        }

        var planner = new AutoscalerPlan(look.Autoscaler, look.History, options, now);
        Plan plan = planner.Of(measured, look.Selector is null ? null : PodsOf(key, look.Selector, measured));
        _looks[key] = look with { Measured = null, History = planner.History, Pause = plan.Again!.Value };
        return plan;
    }

    private static IReadOnlyList<LabelRequirement>? SelectorOf(Measurement measured)
    {
        try
        {
            return measured.Scale?.Status.Selector is { Length: > 0 } text ? LabelSelectorText.Parse(text) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static bool Selects(IReadOnlyList<LabelRequirement> selector, Pod pod) =>
        selector.All(one => one.Matches(pod.Metadata.Labels));

    private TimeSpan Wait(Look last) =>
        TimeSpan.FromTicks(Math.Max(0, (last.Pause - time.GetElapsedTime(last.At)).Ticks));

    private ScaledPods PodsOf(ObjectKey key, IReadOnlyList<LabelRequirement> selector, Measurement measured)
    {
        Pod[] pods = [.. _pods.List(key.Namespace).Where(pod => Selects(selector, pod))];
        return new ScaledPods(measured.Scale!, pods)
        {
            Rivals =
            [
                .. _autoscalers.List(key.Namespace).Select(ObjectKey.Of).Where(other => other != key
                    && _looks.GetValueOrDefault(other)?.Selector is { } theirs
                    && pods.Any(pod => Selects(theirs, pod))),
            ],
        };
    }

    /// <param name="Autoscaler">As it was then.</param>
    /// <param name="At">A timestamp.</param>
    /// <param name="Selector">Of its target's pods; null if it has none.</param>
    /// <param name="Measured">Null once a plan has used it.</param>
    private sealed record Look(
        HorizontalPodAutoscaler Autoscaler, long At, IReadOnlyList<LabelRequirement>? Selector, Measurement? Measured)
    {
        public required ScaleHistory History { get; init; }

        /// <summary>The delay until the next evaluation.</summary>
        public TimeSpan Pause { get; init; }
    }
}
