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
    private readonly LabelIndex<Pod> _pods = new(watches.Read<Pod>());
    private readonly Lock _selectorsLock = new();
    private readonly SelectorMap<ObjectKey> _selectors = new();
    private readonly ConcurrentDictionary<ObjectKey, SyncState> _syncs = new();

    public async ValueTask MeasureAsync(ObjectKey key, ApiClient client, CancellationToken cancellation)
    {
        if (_autoscalers.Find(key.Namespace, key.Name) is not { } autoscaler)
        {
            _syncs.TryRemove(key, out _);
            SetSelector(key, null);
            return;
        }

        SyncState? last = _syncs.GetValueOrDefault(key);
        if (last?.Autoscaler.Metadata.Uid != autoscaler.Metadata.Uid)
        {
            last = null;
        }

        bool isNew = autoscaler.Status.Conditions is not { Count: > 0 };
        if (last is null && isNew)
        {
            // Pods that were created with it have no metrics yet, so it waits for one interval (kubernetes,
            // pkg/controller/podautoscaler/horizontal.go: enqueueHPA).
            _syncs[key] = last = new SyncState(autoscaler, time.GetTimestamp(), null, null)
            {
                History = ScaleHistory.Empty,
                Delay = options.Interval,
            };
            SetSelector(key, null);
        }

        // An autoscaler's own status writes requeue it too, so a constantly changing metric would cause a busy loop.
        if (last is not null && (isNew || last.Autoscaler.Spec.DeepEquals(autoscaler.Spec))
            && Wait(last) > TimeSpan.Zero)
        {
            return;
        }

        Measurement measured = await new MetricsReader(client, watches.Kinds.All, key.Namespace, time)
            .ReadAsync(autoscaler.Spec, cancellation);
        _syncs[key] = new SyncState(autoscaler, time.GetTimestamp(), SelectorOf(measured), measured)
        {
            History = last?.History ?? ScaleHistory.Empty,
        };
        SetSelector(key, _syncs[key].Selector);
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        if (!_syncs.TryGetValue(key, out SyncState? sync) || sync.Measured is not { } measured)
        {
            return sync is null ? Plan.Nothing : new Plan { RequeueAfter = Wait(sync) };
        }

        var planner = new AutoscalerPlan(sync.Autoscaler, sync.History, options, now);
        Plan plan = planner.Of(measured, sync.Selector is null ? null : PodsOf(key, sync.Selector, measured));
        _syncs[key] = sync with { Measured = null, History = planner.History, Delay = plan.RequeueAfter!.Value };
        return plan;
    }

    /// <summary>
    /// An autoscaler whose target has no replicas scales nothing, so it competes with no other for the same pods
    /// (kubernetes, pkg/controller/podautoscaler/horizontal.go: validateAndParseSelector is not reached).
    /// </summary>
    private static IReadOnlyList<LabelRequirement>? SelectorOf(Measurement measured)
    {
        try
        {
            return measured.Scale is { Spec.Replicas: > 0, Status.Selector: { Length: > 0 } text }
                ? LabelSelectorText.Parse(text)
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private void SetSelector(ObjectKey key, IReadOnlyList<LabelRequirement>? selector)
    {
        lock (_selectorsLock)
        {
            _selectors.Set(key, key.Namespace, selector);
        }
    }

    private TimeSpan Wait(SyncState last) =>
        TimeSpan.FromTicks(Math.Max(0, (last.Delay - time.GetElapsedTime(last.At)).Ticks));

    private ScaledPods PodsOf(ObjectKey key, IReadOnlyList<LabelRequirement> selector, Measurement measured)
    {
        Pod[] pods = [.. _pods.Select(key.Namespace, selector)];
        lock (_selectorsLock)
        {
            IEnumerable<ObjectKey> all = pods.SelectMany(pod => _selectors.Find(key.Namespace, pod.Metadata.Labels));
            return new ScaledPods(measured.Scale!, pods) { Overlapping = [.. all.Except([key])] };
        }
    }

    /// <param name="Autoscaler">As of the last sync.</param>
    /// <param name="At">A timestamp.</param>
    /// <param name="Selector">Selects the target's pods; null if the target has no selector, or no replicas.</param>
    /// <param name="Measured">Null once a plan has used it.</param>
    private sealed record SyncState(
        HorizontalPodAutoscaler Autoscaler, long At, IReadOnlyList<LabelRequirement>? Selector, Measurement? Measured)
    {
        public required ScaleHistory History { get; init; }

        /// <summary>The delay until the next sync.</summary>
        public TimeSpan Delay { get; init; }
    }
}
