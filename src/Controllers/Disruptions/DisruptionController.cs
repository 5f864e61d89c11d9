using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.Controllers.Disruptions;

/// <summary>Reconciles budgets by <see cref="BudgetPlan"/>, and pods by <see cref="StaleDisruptionPlan"/>.</summary>
internal sealed class DisruptionController : IController
{
    private readonly Watches _watches;
    private readonly ILister<PodDisruptionBudget> _budgets;
    private readonly ILister<Pod> _pods;
    private readonly LabelIndex<Pod> _labelled;
    private readonly SelectorCache<PodDisruptionBudget> _selectors;
    private readonly ConcurrentDictionary<ObjectKey, PodDisruptionBudget> _evicted = new();

    public DisruptionController(Watches watches)
    {
        _watches = watches;
        _budgets = watches.Follow<PodDisruptionBudget>(static budget => [KindKeys.Of(budget)]);
        _selectors = watches.FollowSelectors<PodDisruptionBudget>(static budget => budget.Spec.Selector, KindKeys.Of);
        _labelled = new LabelIndex<Pod>(watches.Read<Pod>());
        _pods = watches.Follow<Pod>(pod => BudgetsOf(pod, pod.Metadata)
            .Concat(StaleDisruptionPlan.FindMark(pod) is null ? [] : [KindKeys.Of(pod)]));
        watches.Follow<Deployment>(owner => BudgetsOf(owner, owner.Spec.Template.Metadata));
        watches.Follow<ReplicaSet>(owner => BudgetsOf(owner, owner.Spec.Template.Metadata));
        watches.Follow<StatefulSet>(owner => BudgetsOf(owner, owner.Spec.Template.Metadata));
        watches.Follow<ReplicationController>(owner => BudgetsOf(owner, owner.Spec.Template?.Metadata));
    }

    public string EventSource => "controllermanager";

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        (string resource, (string ns, string name)) = KindKeys.Read(key);
        if (resource == Pod.Definition.Plural)
        {
            return _pods.Find(ns, name) is { } pod ? StaleDisruptionPlan.Of(pod, now) : Plan.Nothing;
        }

        if (_budgets.Find(ns, name) is not { } budget)
        {
            _evicted.TryRemove(key, out _);
            return Plan.Nothing;
        }

        // Check the version before listing the pods, so that they are at least that new.
        bool hasSeenEvictions = _watches.Find(Pod.Definition)!.HasReached(NoteEvictions(key, budget));
        var owners = new OwnerScales((kind, owner) => _watches.Find(kind)?.Find(ns, owner), _watches.Kinds.All);
        Pod[] pods = [.. _labelled.Select(ns, budget.Spec.Selector)];
        return BudgetPlan.Of(budget, pods, hasSeenEvictions, owners, now) with { Size = pods.Length };
    }

    /// <summary>
    /// The version of the budget that first showed all its evicted pods. Each eviction goes on to change its pod, so
    /// the cache of pods reaches that version; it may never reach that of a later status.
    /// </summary>
    private long NoteEvictions(ObjectKey key, PodDisruptionBudget budget)
    {
        _evicted.TryRemove(key, out PodDisruptionBudget? first);
        if (budget.Status.DisruptedPods is not { Count: > 0 } evicted)
        {
            return 0;
        }

        if (first is null || evicted.Except(first.Status.DisruptedPods!).Any())
        {
            first = budget;
        }

        _evicted[key] = first;
        return long.Parse(first.Metadata.ResourceVersion, CultureInfo.InvariantCulture);
    }

    private IEnumerable<ObjectKey> BudgetsOf(KubernetesObject value, ObjectMeta? pods) => _selectors
        .Find(value.Metadata.Namespace, pods?.Labels)
        .Select(key => _budgets.Find(key.Namespace, key.Name)).OfType<PodDisruptionBudget>().Select(KindKeys.Of);
}
